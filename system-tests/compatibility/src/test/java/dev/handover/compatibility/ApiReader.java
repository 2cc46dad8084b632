package dev.handover.compatibility;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javassist.ClassPool;
import javassist.CtBehavior;
import javassist.CtClass;
import javassist.CtConstructor;
import javassist.CtMember;
import javassist.CtMethod;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.BadBytecode;
import javassist.bytecode.ExceptionsAttribute;
import javassist.bytecode.SignatureAttribute;

/** Reads an {@link Api} from jars. It loads no class, so optional dependencies may be missing. */
final class ApiReader {
    private static final String OBJECT = "java.lang.Object";
    private static final Set<String> IMPLIED_SUPERTYPES =
            Set.of(OBJECT, "java.lang.Record", "java.lang.Enum", "java.lang.annotation.Annotation");
    private static final Set<String> OBJECT_METHODS =
            Set.of("String toString()", "int hashCode()", "boolean equals(Object)");

    private final ClassPool pool = new ClassPool(true);
    private final Map<String, String> libraryOfType = new HashMap<>();

    /** @param jars by the name of their library */
    ApiReader(Map<String, Path> jars) throws IOException {
        for (Map.Entry<String, Path> jar : jars.entrySet()) {
            try (ZipFile file = new ZipFile(jar.getValue().toFile())) {
                for (ZipEntry entry : file.stream().toList()) {
                    if (entry.getName().endsWith(".class") && !entry.getName().endsWith("-info.class")) {
                        libraryOfType.put(
                                pool.makeClass(file.getInputStream(entry)).getName(), jar.getKey());
                    }
                }
            }
        }
    }

    Api api() throws NotFoundException, BadBytecode {
        SortedMap<String, SortedSet<Declaration>> types = new TreeMap<>();
        for (String name : libraryOfType.keySet()) {
            if (isPromised(name)) {
                types.put(name, declarations(name, false));
            }
        }
        return new Api(types);
    }

    /** Returns null for a type of a missing library. */
    CtClass find(String name) {
        return pool.getOrNull(name);
    }

    boolean isOwn(String name) {
        return libraryOfType.containsKey(name);
    }

    /** Packages named {@code internal} are not promised, and no program can name a member of a hidden type. */
    boolean isPromised(String name) throws NotFoundException {
        if (!isOwn(name) || name.contains(".internal.") || !isVisible(find(name).getModifiers())) {
            return false;
        }
        CtClass outer = find(name).getDeclaringClass();
        return outer == null || isPromised(outer.getName());
    }

    private boolean isHidden(String name) throws NotFoundException {
        return isOwn(name) && !isPromised(name);
    }

    /** Returns the type, its superclasses, and then all their interfaces. */
    Set<String> hierarchy(String name) {
        List<String> names = new ArrayList<>();
        for (String next = name; next != null; ) {
            names.add(next);
            next = find(next) == null ? null : find(next).getClassFile2().getSuperclass();
        }
        for (int i = 0; i < names.size(); i++) {
            if (find(names.get(i)) != null) {
                names.addAll(List.of(find(names.get(i)).getClassFile2().getInterfaces()));
            }
        }
        return new LinkedHashSet<>(names);
    }

    /**
     * Returns what a type declares, and what it inherits from types that have no list of their own.
     *
     * @param allInherited whether to add what it inherits from the others, which depends on the JDK
     */
    SortedSet<Declaration> declarations(String name, boolean allInherited) throws NotFoundException, BadBytecode {
        CtClass type = find(name);
        SortedSet<Declaration> found = new TreeSet<>(Set.of(head(type)));
        Set<String> overridden = new HashSet<>();
        for (String ownerName : hierarchy(name)) {
            CtClass owner = find(ownerName);
            boolean listed = owner == type || isHidden(ownerName);
            if (owner == null || !(listed || allInherited)) {
                continue;
            }
            found.addAll(supertypes(owner));
            for (CtMember member : members(owner, owner == type)) {
                // The variables of another type can have the same names and other bounds.
                boolean comparable = listed
                        || member.getGenericSignature() == null
                        || variables(owner).isEmpty();
                if (overridden.add(member.getName() + member.getSignature()) && comparable) {
                    found.add(describe(member));
                }
            }
        }
        if (Modifier.isFinal(type.getModifiers())) {
            found.removeIf(one -> OBJECT_METHODS.contains(one.signature()));
        }
        return found;
    }

    private static List<CtMember> members(CtClass owner, boolean withUninherited) {
        List<CtMember> members = new ArrayList<>(List.of(owner.getDeclaredFields()));
        for (CtMethod method : owner.getDeclaredMethods()) {
            if (withUninherited || !owner.isInterface() || !Modifier.isStatic(method.getModifiers())) {
                members.add(method);
            }
        }
        if (withUninherited) {
            members.addAll(List.of(owner.getDeclaredConstructors()));
        }
        members.removeIf(one -> !isVisible(one.getModifiers()) || (one.getModifiers() & AccessFlag.SYNTHETIC) != 0);
        return members;
    }

    private Declaration head(CtClass type) throws BadBytecode {
        int flags = type.getModifiers();
        String kind;
        if (type.isEnum() || type.getAttribute("Record") != null) {
            kind = type.isEnum() ? "enum" : "record";
            flags &= Modifier.PROTECTED;
        } else {
            kind = word(type.getAttribute("PermittedSubclasses") != null, "sealed")
                    + word(
                            hierarchy(type.getName()).contains("java.lang.Throwable") && isChecked(type.getName()),
                            "checked")
                    + (type.isAnnotation() ? "@interface" : type.isInterface() ? "interface" : "class");
        }
        return Declaration.parse(word(type.getAttribute("Deprecated") != null, "deprecated")
                + modifiers(type.isInterface() ? flags & ~Modifier.STATIC : flags)
                + kind + " " + shorten(variables(type)) + "in " + libraryOfType.get(type.getName()));
    }

    private List<Declaration> supertypes(CtClass type) throws BadBytecode, NotFoundException {
        List<String> names = new ArrayList<>();
        if (type.getGenericSignature() == null) {
            names.add(Objects.requireNonNullElse(type.getClassFile2().getSuperclass(), OBJECT));
            names.addAll(List.of(type.getClassFile2().getInterfaces()));
        } else {
            var signature = SignatureAttribute.toClassSignature(type.getGenericSignature());
            names.add(signature.getSuperClass().jvmTypeName());
            Stream.of(signature.getInterfaces()).forEach(one -> names.add(one.jvmTypeName()));
        }
        List<Declaration> found = new ArrayList<>();
        for (String name : names) {
            Declaration one = Declaration.parse(Declaration.EXTENDS + name);
            // The arguments of a hidden supertype decide the types of the members that it passes on.
            if (!IMPLIED_SUPERTYPES.contains(one.supertype())
                    && (!isHidden(one.supertype()) || one.signature().contains("<"))) {
                found.add(one);
            }
        }
        return found;
    }

    Declaration describe(CtMember member) throws BadBytecode {
        int flags = member.getModifiers() & ~(member.getAttribute("AnnotationDefault") == null ? 0 : Modifier.ABSTRACT);
        String modifiers = word(member.getAttribute("Deprecated") != null, "deprecated") + modifiers(flags);
        String encoded = Objects.requireNonNullElse(member.getGenericSignature(), member.getSignature());
        if (!(member instanceof CtBehavior behavior)) {
            return Declaration.parse(
                    modifiers + shorten(SignatureAttribute.toTypeSignature(encoded) + " " + member.getName()));
        }
        var signature = SignatureAttribute.toMethodSignature(encoded);
        String name = member instanceof CtConstructor ? "new" : signature.getReturnType() + " " + member.getName();
        String parameters = "(" + list(signature.getParameterTypes()) + ")";
        return Declaration.parse(modifiers
                + word(Modifier.isVarArgs(flags), "varargs")
                + shorten(variables(signature.getTypeParameters()) + name + parameters + thrown(behavior, signature)));
    }

    private String thrown(CtBehavior behavior, SignatureAttribute.MethodSignature signature) {
        ExceptionsAttribute erased = behavior.getMethodInfo2().getExceptionsAttribute();
        Object[] generic = signature.getExceptionTypes();
        String checked = Stream.of(generic.length > 0 || erased == null ? generic : erased.getExceptions())
                .map(Object::toString)
                .filter(this::isChecked)
                .sorted()
                .collect(joining(", "));
        return checked.isEmpty() ? "" : " throws " + checked;
    }

    private boolean isChecked(String exception) {
        Set<String> hierarchy = hierarchy(exception);
        return !hierarchy.contains("java.lang.RuntimeException") && !hierarchy.contains("java.lang.Error");
    }

    private static String variables(CtClass type) throws BadBytecode {
        String signature = type.getGenericSignature();
        return signature == null
                ? ""
                : variables(SignatureAttribute.toClassSignature(signature).getParameters());
    }

    private static String variables(SignatureAttribute.TypeParameter[] variables) {
        return word(variables.length > 0, "<" + list(variables).replaceAll(" extends " + OBJECT + "(?=,|$)", "") + ">");
    }

    private static String modifiers(int flags) {
        int relevant = flags & (Modifier.PROTECTED | Modifier.ABSTRACT | Modifier.STATIC | Modifier.FINAL);
        return word(relevant != 0, Modifier.toString(relevant));
    }

    private static boolean isVisible(int flags) {
        return Modifier.isPublic(flags) || Modifier.isProtected(flags);
    }

    private static String shorten(String text) {
        return text.replace("dev.handover.", "")
                .replaceAll("java\\.(lang|time|util|util\\.concurrent)\\.(?=[A-Z])", "");
    }

    private static String list(Object[] items) {
        return Stream.of(items).map(Object::toString).collect(joining(", "));
    }

    private static String word(boolean present, String word) {
        return present ? word + " " : "";
    }
}
