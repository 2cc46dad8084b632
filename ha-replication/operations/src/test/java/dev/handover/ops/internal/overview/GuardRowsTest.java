package dev.handover.ops.internal.overview;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.guard.Guard;
import dev.handover.ops.OpsGuards;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GuardRowsTest {
    @Test
    void shouldShowGivenUpCallsBesideAnInstanceThatDoesNotReportThem() {
        Guard stock = Guard.named("stock").withoutTimeLimit().build();
        stock.stage(new CompletableFuture<String>()::minimalCompletionStage).cancel(true);
        GuardRows rows = new GuardRows();
        rows.add(stock.registry());
        Row older = new Row(GuardRows.TABLE).with("name", "stock");

        assertThat(GuardRows.sum(List.of(rows.own(Set.of(), List.of()).get(0), older))
                        .get(0)
                        .number("givenUp"))
                .isOne();
        assertThat(OpsGuards.item(stock.status()).figures()).containsEntry("given up, still running", 1.0);
    }

    @Test
    void shouldShowFallbacks() {
        Guard stock = Guard.named("stock").build();
        stock.stageOrElse(() -> CompletableFuture.failedFuture(new IllegalStateException("down")), failure -> 0);
        GuardRows rows = new GuardRows();
        rows.add(stock.registry());
        Row own = rows.own(Set.of(), List.of()).get(0);
        Row older = new Row(GuardRows.TABLE).with("name", "stock");

        assertThat(GuardRows.sum(List.of(own, own, older)).get(0).number("fallbacks"))
                .isEqualTo(2);
        assertThat(OpsGuards.item(stock.status()).figures()).containsEntry("fallbacks", 1.0);
    }
}
