package dev.handover.testkit;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.handover.Tier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The jar of the test kit, which holds only a part of this module's test classes, needs nothing else of them. */
@Tag(Tier.SLOW)
class TestKitTest {
    private static final String CLASSES = "dev\\.handover\\.(testkit\\.\\w+|replication\\.(InMemory|TestNodes)\\w*"
            + "|coordination\\.InMemoryRecords)(\\$.*)?";

    private static boolean isOfKit(JavaClass one) {
        return one.getName().matches(CLASSES) && !isOfTests(one);
    }

    private static boolean isOfTests(JavaClass one) {
        return one.getSource()
                .map(source -> source.getUri().toString())
                .filter(uri -> uri.contains("/test-classes/") || uri.contains("-tests.jar"))
                .isPresent();
    }

    @Test
    void shouldNeedNoOtherTestClassAndNoTestFramework() {
        DescribedPredicate<JavaClass> available = DescribedPredicate.describe(
                "are in the jar of the kit or in production",
                type -> isOfKit(type)
                        || !isOfTests(type)
                                && !type.getName().startsWith("org.junit")
                                && !type.getName().startsWith("org.assertj"));
        classes()
                .that(DescribedPredicate.describe("are in the jar of the kit", TestKitTest::isOfKit))
                .should()
                .onlyDependOnClassesThat(available)
                .check(new ClassFileImporter()
                        .withImportOption(location ->
                                location.matches(Pattern.compile(".*/(handover/testkit/|InMemory|TestNodes)\\S*")))
                        .importPackages("dev.handover"));
    }
}
