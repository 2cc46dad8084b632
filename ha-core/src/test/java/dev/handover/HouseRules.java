package dev.handover;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.domain.properties.HasOwner;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceRule;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The rules of the house that hold in every module; each module's own test calls them and adds its own. */
public final class HouseRules {
    private HouseRules() {}

    /** Read once in each JVM. */
    private static final class Production {
        static final JavaClasses CLASSES = read(importer -> importer.importPackages("dev.handover"));
    }

    /** Read once in each JVM. Tests run in the directory of their module. */
    private static final class Own {
        static final JavaClasses CLASSES = read(importer -> importer.importPath("target/classes/dev/handover"));
    }

    /** Classes of libraries are known by their names only, which takes a fraction of the time. */
    private static JavaClasses read(Function<ClassFileImporter, JavaClasses> source) {
        JavaClasses classes = ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return source.apply(new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .withImportOption(location -> !location.contains("-tests.jar"))); // of the modules before this one
        });
        if (classes.isEmpty()) {
            throw new AssertionError("no production classes found; run the test in the directory of its module");
        }
        return classes;
    }

    /** Returns the production classes of the calling module and of all modules that it uses. This takes seconds. */
    public static JavaClasses productionClasses() {
        return Production.CLASSES;
    }

    /** Returns the production classes of the calling module alone. */
    public static JavaClasses ownClasses() {
        return Own.CLASSES;
    }

    /** Returns the production classes of a package and of those below it, from all modules that have some. */
    public static JavaClasses classesOf(String name) {
        return read(importer -> importer.importPackages(name));
    }

    /** Most source files of one package that may all depend on each other. */
    private static final int LARGEST_CIRCLE = 8;

    /**
     * Checks what holds everywhere: which package may use which, no circles between packages, small ones between files.
     */
    public static void check(JavaClasses classes) {
        onlyIn(classes, "dev.handover.netty..", "dev.handover.examples..", "io.netty..");
        onlyIn(
                classes,
                "dev.handover.election..",
                "dev.handover.spring.internal.zookeeper",
                resideInAPackage("org.apache..").and(resideOutsideOfPackage("org.apache.kafka..")),
                "dev.handover.examples.orders");
        String consumers = "dev.handover.spring.internal.consumers";
        onlyIn(classes, consumers, consumers, "org.apache.kafka..");
        onlyIn(classes, "dev.handover.guard..", "dev.handover.spring.internal.guards", "io.github.resilience4j..");
        onlyIn(classes, "dev.handover.metrics..", "dev.handover.spring..", "io.micrometer..", "dev.handover.guard..");
        onlyIn(classes, "dev.handover.archive.s3..", "dev.handover.archive.s3..", "software.amazon..");
        onlyIn(classes, "dev.handover.spring..", "dev.handover.examples..", "org.springframework..");
        noClasses()
                .that()
                .resideInAnyPackage(
                        "dev.handover", "dev.handover.coordination..", "dev.handover.event..", "dev.handover.guard..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.handover.election..",
                        "dev.handover.replication..",
                        "dev.handover.takeover..",
                        "dev.handover.metrics..",
                        "dev.handover.netty..",
                        "dev.handover.spring..")
                .allowEmptyShould(true)
                .check(classes);
        noClasses()
                .that()
                .resideInAPackage("dev.handover.replication..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "dev.handover.ops..",
                        "dev.handover.election..",
                        "dev.handover.netty..",
                        "dev.handover.guard..", // nothing of guards is on the way of a command
                        "dev.handover.metrics..",
                        "dev.handover.spring..")
                .allowEmptyShould(true)
                .check(classes);
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "dev.handover.logging.internal", "dev.handover.examples..", "dev.handover.jmh..")
                .should()
                .callMethodWhere(JavaCall.Predicates.target(
                        HasOwner.Predicates.With.owner(HasName.Predicates.name("org.slf4j.LoggerFactory"))))
                .because(
                        "loggers of dev.handover.logging.internal.Loggers escape line breaks in what comes from elsewhere")
                .allowEmptyShould(true)
                .check(classes);
        noClasses()
                .that()
                .doNotHaveSimpleName("OneLineLogger")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("org.slf4j.spi.LoggingEventBuilder")
                .because("SLF4J 1.7 lacks the fluent API; use Loggers.log")
                .allowEmptyShould(true)
                .check(classes);
        assertThat(CommonPool.usesIn(classes))
                .as("uses of the JDK's common pool, which the application may block; use Timers or an executor")
                .isEmpty();
        assertThat(PrivateAccess.usesIn(classes))
                .as("access to members that are not public; use the library's public API")
                .isEmpty();
        checkPackageCircles(classes);
        checkEqualityOfRecords(classes);
        assertThat(FileCircles.largerThan(LARGEST_CIRCLE, classes))
                .as("more than %d files of one package that all depend on each other", LARGEST_CIRCLE)
                .isEmpty();
    }

    /**
     * What a process runs for the first time in its life in a take-over has no lambda in it: linking one then takes
     * longer than all the rest of it.
     */
    public static void checkLinksNothing(JavaClasses classes, Map<String, List<String>> methodsOfTypes) {
        methodsOfTypes.forEach((type, methods) -> {
            for (String method : methods) {
                List<JavaCodeUnit> found = classes.get(type).getCodeUnits().stream()
                        .filter(unit -> unit.getName().equals(method))
                        .toList();
                assertThat(found).as(type + "." + method).isNotEmpty();
                for (JavaCodeUnit unit : found) {
                    assertThat(unit.getAccessesFromSelf().stream()
                                    .filter(JavaAccess::isDeclaredInLambda)
                                    .toList())
                            .as(unit.getFullName())
                            .isEmpty();
                    assertThat(unit.getMethodReferencesFromSelf())
                            .as(unit.getFullName())
                            .isEmpty();
                }
            }
        });
    }

    /**
     * An {@code equals} that replaces the implicit one of a record must not forget a component that is added later.
     * Records with arrays define their own equality.
     */
    private static void checkEqualityOfRecords(JavaClasses classes) {
        for (JavaClass type : classes) {
            List<JavaField> components = type.getFields().stream()
                    .filter(field -> !field.getModifiers().contains(JavaModifier.STATIC))
                    .toList();
            if (type.isRecord()
                    && components.stream().noneMatch(field -> field.getRawType().isArray())) {
                JavaMethod equals = type.getMethod("equals", Object.class);
                if (!equals.getModifiers().contains(JavaModifier.FINAL)) { // the implicit method is final
                    assertThat(equals.getFieldAccesses())
                            .as("fields that %s compares", equals.getFullName())
                            .extracting(JavaAccess::getName)
                            .containsAll(
                                    components.stream().map(JavaField::getName).toList());
                }
            }
        }
    }

    /** Internal packages use the values of their API, and its entry points use them. No other circle is allowed. */
    private static void checkPackageCircles(JavaClasses classes) {
        SliceRule rule = slices().matching("dev.handover.(**)").should().beFreeOfCycles();
        Set<String> apis = classes.stream()
                .map(type -> type.getPackageName() + ".")
                .filter(name -> name.contains(".internal."))
                .map(name -> name.substring(0, name.indexOf(".internal.")))
                .collect(Collectors.toSet());
        for (String api : apis) {
            rule = rule.ignoreDependency(
                    JavaClass.Predicates.resideInAPackage(api),
                    JavaClass.Predicates.resideInAPackage(api + ".internal.."));
        }
        rule.check(classes);
    }

    private static void onlyIn(JavaClasses classes, String first, String second, String library) {
        onlyIn(classes, first, second, library, second);
    }

    private static void onlyIn(JavaClasses classes, String first, String second, String library, String third) {
        onlyIn(classes, first, second, resideInAPackage(library), third);
    }

    private static void onlyIn(
            JavaClasses classes, String first, String second, DescribedPredicate<JavaClass> library, String third) {
        noClasses()
                .that()
                .resideOutsideOfPackages(first, second, third, "dev.handover.jmh..") // which measures against others
                .should()
                .dependOnClassesThat(library)
                .allowEmptyShould(true)
                .check(classes);
    }
}
