package dev.handover.compatibility;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The public types of the libraries outside the packages named {@code internal}, as the build has compiled them. */
final class PublicTypes {
    private static final List<String> LIBRARIES =
            List.of("ha-core", "ha-election", "ha-replication", "ha-netty", "ha-spring", "ha-admin");

    /** With the nested ones. */
    private final List<JavaClass> all;

    private PublicTypes(JavaClasses classes) {
        all = classes.stream()
                .filter(type -> !isInternal(type) && isReachable(type))
                .toList();
    }

    static PublicTypes ofLibraries() throws IOException {
        List<Path> files = new ArrayList<>();
        for (String library : LIBRARIES) {
            for (Path source : ProjectFiles.sources(library)) {
                String name = source.toString();
                files.add(Path.of(name.substring(0, name.lastIndexOf("src")), "target/classes/dev/handover"));
            }
        }
        return new PublicTypes(ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter().importPaths(Set.copyOf(files));
        }));
    }

    /** Returns the top-level types that are neither shown nor in a signature of a type that is needed. */
    SortedSet<String> notNeededBy(ShownCode shown) {
        Set<JavaClass> needed = new HashSet<>();
        Deque<JavaClass> open = new ArrayDeque<>();
        topLevel().filter(shown::names).forEach(open::add);
        while (!open.isEmpty()) {
            JavaClass next = open.remove();
            if (needed.add(next)) {
                all.stream()
                        .filter(type -> outermost(type).equals(next))
                        .flatMap(PublicTypes::typesInSignatures)
                        .map(PublicTypes::outermost)
                        .forEach(open::add);
            }
        }
        SortedSet<String> names = new TreeSet<>();
        topLevel().filter(type -> !needed.contains(type)).forEach(type -> names.add(type.getName()));
        return names;
    }

    /** Returns names such as {@code HaNode.internals}. */
    SortedSet<String> membersWithInternalTypes() {
        SortedSet<String> names = new TreeSet<>();
        all.stream()
                .flatMap(PublicTypes::members)
                .filter(PublicTypes::hasInternalType)
                .forEach(member -> names.add(member.getOwner().getSimpleName() + "." + member.getName()));
        return names;
    }

    private Stream<JavaClass> topLevel() {
        return all.stream().filter(JavaClass::isTopLevelClass);
    }

    private static Stream<JavaClass> typesInSignatures(JavaClass type) {
        return Stream.concat(
                Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream())
                        .flatMap(parent -> parent.getAllInvolvedRawTypes().stream()),
                members(type).filter(member -> !hasInternalType(member)).flatMap(PublicTypes::typesOf));
    }

    /** Includes what a type inherits from a class that is not public itself. */
    private static Stream<JavaMember> members(JavaClass type) {
        return type.getClassHierarchy().stream()
                .flatMap(one -> one.getMembers().stream())
                .filter(PublicTypes::isVisible);
    }

    private static Stream<JavaClass> typesOf(JavaMember member) {
        List<JavaClass> thrown = member instanceof JavaCodeUnit code ? code.getExceptionTypes() : List.of();
        return Stream.concat(member.getAllInvolvedRawTypes().stream(), thrown.stream());
    }

    private static boolean hasInternalType(JavaMember member) {
        return typesOf(member).anyMatch(PublicTypes::isInternal);
    }

    private static boolean isInternal(JavaClass type) {
        return type.getName().startsWith("dev.handover.") && type.getName().contains(".internal.");
    }

    private static boolean isReachable(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass().map(PublicTypes::isReachable).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        Set<JavaModifier> modifiers = element.getModifiers();
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }

    private static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(PublicTypes::outermost).orElse(type);
    }
}
