package dev.handover.jobs.internal;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The stored texts survive any foreign text, stay small, and refuse damage in one way. */
class JobRecordsTest {
    private static final Instant TIME = Instant.parse("2027-03-10T09:10:00Z");

    private final SplittableRandom random = new SplittableRandom(1);

    private String text() {
        String letters = "ab =\t\u00e9\ud83d\0" + (random.nextBoolean() ? "\n\r" : "");
        return random.ints(random.nextInt(400), 0, letters.length())
                .mapToObj(i -> letters.substring(i, i + 1))
                .collect(Collectors.joining());
    }

    private ScheduleRecord record() {
        RunHistory history = RunHistory.NONE.continued().with(new LastRun(TIME, null, ofSeconds(3)));
        for (int i = random.nextInt(30); i > 0; i--) {
            history = history.with(new RunResult(
                    TIME,
                    text(),
                    text(),
                    Duration.ofNanos(random.nextLong()),
                    RunResult.Outcome.values()[random.nextInt(6)],
                    text()));
        }
        return new ScheduleRecord(
                "own",
                new ScheduleRecord.Leader(
                        "a",
                        "",
                        random.nextInt(),
                        random.nextBoolean(),
                        random.nextBoolean(),
                        random.nextBoolean() ? TIME : null),
                ScheduleRecord.State.values()[random.nextInt(4)],
                new Progress("interval", TIME, random.nextInt(11), TIME, null, new JobAction(text(), TIME).encode()),
                TIME,
                random.nextBoolean() ? TIME : null,
                random.nextBoolean() ? TIME : null,
                history);
    }

    private JobCatalog catalog() {
        JobCatalog catalog = JobCatalog.EMPTY;
        for (int i = random.nextInt(5); i > 0; i--) {
            List<RecordName> names = List.of(new RecordName("one", ""), new RecordName("two", "shared"))
                    .subList(0, random.nextInt(3));
            catalog = catalog.with(new CatalogEntry(
                    new CatalogEntry.Description("billing", "job" + i, "", text(), text(), names),
                    Map.of("a" + i, true, "b", random.nextBoolean()),
                    TIME,
                    new JobAction(text(), TIME),
                    null,
                    i,
                    random.nextBoolean() ? ThreadSearch.NONE : new ThreadSearch("1f", List.of("b"))));
        }
        return catalog;
    }

    @Test
    void shouldReadWhatWasWritten() {
        for (int i = 0; i < 200; i++) {
            ScheduleRecord record = record();
            JobCatalog catalog = catalog();
            byte[] content = record.encode(i % 2 == 0, "nonce");
            assertThat(content).hasSizeLessThan(10_000);
            assertThat(ScheduleRecord.decode(i % 2 == 0, content)).isEqualTo(record);
            assertThat(JobCatalog.decode(catalog.encode("nonce"))).isEqualTo(catalog);
        }
    }

    @Test
    void shouldReadOrRefuseWhatIsDamaged() {
        for (int i = 0; i < 500; i++) {
            assertThat(Arrays.asList(
                            catchThrowable(() -> ScheduleRecord.decode(true, damaged(record().encode(true, "")))),
                            catchThrowable(
                                    () -> JobCatalog.decode(damaged(catalog().encode(""))))))
                    .allMatch(failure -> failure == null || failure instanceof IllegalArgumentException);
        }
    }

    @Test
    void shouldNameAnErrorWithItsRootCause() {
        Exception failure = new IllegalStateException("sync failed\nbadly", new IOException("disk full"));
        assertThat(RunResult.describe(new CompletionException(failure)))
                .isEqualTo("java.lang.IllegalStateException: sync failed, caused by java.io.IOException: disk full");
    }

    @Test
    void shouldKeepTheRemedyAtTheEndOfALongError() {
        String error = RunResult.describe(new IllegalStateException("cause ".repeat(150) + "run: UPDATE fences"));
        RunResult run = new RunResult(TIME, "a", "1", Duration.ZERO, RunResult.Outcome.FAILED, error);

        assertThat(RunResult.decode(run.encode()).error()).endsWith("run: UPDATE fences");
    }

    private byte[] damaged(byte[] content) {
        content[random.nextInt(content.length)] = (byte) random.nextInt(64);
        return random.nextBoolean() ? content : Arrays.copyOf(content, random.nextInt(content.length));
    }
}
