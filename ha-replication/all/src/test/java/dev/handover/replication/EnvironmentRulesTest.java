package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import dev.handover.HouseRules;
import dev.handover.SystemCalls;
import dev.handover.Tier;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node and all that builds on it must run in a simulation, and therefore use nothing but its environment. */
@Tag(Tier.SLOW)
class EnvironmentRulesTest {

    private static final Pattern SIMULATED = Pattern.compile(
            "dev\\.handover\\.(replication|shared|takeover|archive|continuity|event|leadership|evidence|ops|metrics)\\..*");

    @Test
    void shouldKeepTheClocksThreadsAndWaitsOfTheSystemOutOfTheNode() {
        List<JavaClass> classes = HouseRules.productionClasses().stream()
                .filter(type -> SIMULATED.matcher(type.getName()).matches())
                .toList();

        assertThat(classes).extracting(JavaClass::getSimpleName).contains("HaNode", "SharedState", "OpsModel");
        assertThat(SystemCalls.usesIn(classes.stream()))
                .as("calls that bypass dev.handover.internal.Environment")
                // This subclass of SecureRandom only replays the seed of a key.
                .singleElement()
                .asString()
                .contains("EvidenceKey", "SecureRandom");
    }

    @Test
    void shouldFindSuchCallsInTheEnvironmentOfTheSystem() {
        List<String> found = SystemCalls.usesIn(HouseRules.productionClasses().stream()
                .filter(type -> type.getPackageName().equals("dev.handover.internal")));

        assertThat(String.join("\n", found))
                .contains("nanoTime", "Thread.<init>", "TimeUnit.sleep", "parkNanos", "randomUUID", "Future.get");
    }
}
