package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.Tier;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiMethod;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javassist.CtClass;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.ClassFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A program that was written against any release compiles and runs with the classes of today. */
@Tag(Tier.SLOW)
class ReleasedApiTest {
    @TempDir
    Path temporary;

    private final Options options = Options.newDefault();

    @BeforeEach
    void begin() {
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setIgnoreMissingClasses(true); // of other libraries
        options.setOutputOnlyBinaryIncompatibleModifications(false);
        options.setOutputOnlyModifications(true);
    }

    @TestFactory
    Stream<DynamicTest> shouldStayCompatible() throws IOException {
        return Release.all().stream().flatMap(release -> Libraries.names().stream()
                .map(name -> DynamicTest.dynamicTest(release + ": " + name, () -> {
                    List<JApiClass> incompatible =
                            incompatible(release.file(name + ".jar"), Libraries.jar(name, temporary));
                    assertThat(incompatible)
                            .as("incompatible types, marked with '!' (see VERSIONING.md)%n%s", explained(incompatible))
                            .isEmpty();
                })));
    }

    /** A jar that has lost a method, and all other types. */
    @Test
    void shouldNoticeWhatIsMissing() throws Exception {
        String file = NodeId.class.getName().replace('.', '/') + ".class";
        Path reduced = temporary.resolve("reduced.jar");
        try (DataInputStream in = new DataInputStream(NodeId.class.getResourceAsStream("NodeId.class"));
                ZipOutputStream entries = new ZipOutputStream(Files.newOutputStream(reduced))) {
            ClassFile type = new ClassFile(in);
            assertThat(type.getMethods().removeIf(method -> method.getName().equals("value")))
                    .isTrue();
            entries.putNextEntry(new ZipEntry(file));
            type.write(new DataOutputStream(entries));
        }
        assertThat(explained(incompatible(Release.FIRST.file("ha-core.jar"), reduced)))
                .containsPattern("REMOVED METHOD: .*String value\\(\\)")
                .containsPattern("REMOVED CLASS: .*dev.handover.GroupId");
    }

    private List<JApiClass> incompatible(Path before, Path after) {
        return new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
                        .compare(
                                new JApiCmpArchive(before.toFile(), "before"),
                                new JApiCmpArchive(after.toFile(), "after"))
                        .stream()
                        .filter(ReleasedApiTest::isIncompatible)
                        .toList();
    }

    private String explained(List<JApiClass> incompatible) {
        return new StdoutOutputGenerator(options, incompatible).generate();
    }

    /**
     * A new type breaks no program, although japicmp objects to those that implement a new interface. A sealed type may
     * gain methods: applications cannot implement it. An annotation may gain elements that have a default.
     */
    private static boolean isIncompatible(JApiClass type) {
        if (type.getChangeStatus() == JApiChangeStatus.NEW || !wasPromised(type)) {
            return false;
        }
        boolean compatible = type.isBinaryCompatible() && type.isSourceCompatible();
        if (compatible || type.getChangeStatus() == JApiChangeStatus.REMOVED || !mayGainMethods(type)) {
            return !compatible;
        }
        return type.getCompatibilityChanges().stream().anyMatch(change -> !change.isSourceCompatible())
                || type.getMethods().stream()
                        .filter(method -> method.getChangeStatus() != JApiChangeStatus.NEW)
                        .anyMatch(method -> !method.isSourceCompatible());
    }

    /** Packages named {@code internal} are not promised, and no program can name a member of a hidden type. */
    private static boolean wasPromised(JApiClass type) {
        try {
            CtClass outer = type.getOldClass().orElseThrow().getDeclaringClass();
            return !type.getFullyQualifiedName().contains(".internal.")
                    && (outer == null || !Modifier.isPackage(outer.getModifiers()));
        } catch (NotFoundException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean mayGainMethods(JApiClass type) {
        try {
            Class<?> today = Class.forName(type.getFullyQualifiedName(), false, ReleasedApiTest.class.getClassLoader());
            if (!today.isAnnotation()) {
                return today.isSealed();
            }
            for (JApiMethod element : type.getMethods()) {
                if (element.getChangeStatus() == JApiChangeStatus.NEW
                        && today.getMethod(element.getName()).getDefaultValue() == null) {
                    return false;
                }
            }
            return true;
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.handover.compatibility.Release#all")
    void shouldKeepPropertiesMetricsAndObservations(Release release) throws Exception {
        SortedSet<String> names = new TreeSet<>(Names.properties(Libraries.jar("ha-spring", temporary)));
        assertThat(names).as("properties").containsAll(release.lines(Release.PROPERTIES));
        for (String library : Libraries.names()) {
            names.addAll(Names.constants(Libraries.jar(library, temporary)));
        }
        assertThat(names).as("metrics and other names").containsAll(release.lines(Release.NAMES));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepTheOptionsOfTheAdministrationTool() throws Exception {
        SortedSet<String> options = AdminHelp.options();
        for (Release release : Release.all()) {
            assertThat(options).as("since %s", release).containsAll(release.lines(Release.ADMIN));
        }
    }
}
