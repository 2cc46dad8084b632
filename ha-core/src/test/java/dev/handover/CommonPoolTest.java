package dev.handover;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SLOW)
class CommonPoolTest {
    @SuppressWarnings("unused")
    private static final class Uses extends CompletableFuture<String> {
        void timers() {
            orTimeout(1, TimeUnit.SECONDS);
            new CompletableFuture<String>().completeOnTimeout("", 1, TimeUnit.SECONDS);
            delayedExecutor(1, TimeUnit.SECONDS, Runnable::run).execute(() -> {});
        }

        void stages() {
            runAsync(() -> {});
            thenApplyAsync(text -> text);
            completeAsync(() -> "");
        }

        Object others() {
            Arrays.parallelPrefix(new int[1], Integer::sum);
            List.of(1).parallelStream().forEach(i -> {});
            return List.of(IntStream.range(0, 3).parallel().sum(), ForkJoinPool.commonPool());
        }

        Supplier<Object> reference() {
            return ForkJoinPool::commonPool;
        }
    }

    @SuppressWarnings("unused")
    private static final class UsesNone {
        void stages(Executor own) {
            CompletableFuture.supplyAsync(() -> "", own)
                    .thenApplyAsync(text -> text, own)
                    .whenComplete((text, failure) -> {});
        }
    }

    @Test
    void shouldFindEachUseOfTheCommonPoolAndItsTimers() {
        assertThat(CommonPool.usesIn(new ClassFileImporter().importClasses(Uses.class)))
                .hasSize(11)
                .allMatch(use -> use.contains("CommonPoolTest.java"));
    }

    @Test
    void shouldAllowStagesOnAnExecutor() {
        assertThat(CommonPool.usesIn(new ClassFileImporter().importClasses(UsesNone.class)))
                .isEmpty();
    }
}
