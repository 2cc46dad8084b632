import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.testkit.StateMachineCheck;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UpgradeTest {
    @Test
    void shouldUpgradeWithoutADifference() {
        StateMachineCheck.ofUpgrade(Prices::new, PricesWithDiscount::new).run(amounts("9", "10", "none", "500"));
        StateMachineCheck.of(PricesWithDiscount::new).run(amounts("9", "10", "discount", "9", "10"));
    }

    private static List<byte[]> amounts(String... amounts) {
        return Stream.of(amounts).map(amount -> amount.getBytes(UTF_8)).toList();
    }
}
