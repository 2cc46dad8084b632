package dev.handover.spring.internal.methods;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jobs.internal.CronExpressions;
import dev.handover.jobs.internal.CronSchedule;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

/** A cron expression means the same in plain Java as in Spring, although another library reads it. */
class PlainCronTest {
    private static final List<String> FIELDS = List.of(
            "0 * */7 5,50 10-20 3/20 10-40/15 */60",
            "0 * */15 30 5-10 1,2,40-42 */60 5/90 0-59/60",
            "* 2 0 */5 9-17 1,23 8-18/4 */24 0/1 0-23",
            "* * * ? 1 31 L L-2 1-7 */10 15W 1W LW 1,15 27W 29 1,L 28W 30W 31W */31 */40",
            "* * * */3 JAN 3,10 jun-AUG */12 2/13",
            "* * * ? MON-FRI 0 7 SUN SAT,SUN 5L MON#2 */2 0-3 5-7 SUN-TUE FRI-SUN 1/3 SUNL SUN#1 7#2 FRI#5 0/2 1-5/2"
                    + " MON#1,5L */7 */8");

    @Test
    void shouldBeDueWhenSpringIs() {
        SplittableRandom random = new SplittableRandom(1);
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < Integer.getInteger("cron.expressions", 100); i++) {
            String expression = i < 5
                    ? List.of("@hourly", "@daily", "@weekly", "@monthly", "@yearly")
                            .get(i)
                    : FIELDS.stream()
                            .map(field -> field.split(" ", -1))
                            .map(all -> all[random.nextInt(all.length)])
                            .collect(Collectors.joining(" "));
            if (expression.matches(".* 31W (\\S+ \\S*5L|[^*]\\S* FRI#5)")) {
                continue; // whether Spring takes a Friday 30th then depends on the day from which it searches
            }
            String zone = List.of("UTC", "Europe/Berlin", "Asia/Kolkata").get(random.nextInt(3));
            CronSchedule spring = CatchUpRule.cron(expression, zone);
            CronSchedule plain;
            try {
                plain = CronExpressions.parse(expression, ZoneId.of(zone));
            } catch (IllegalArgumentException e) {
                if (spring.next(Instant.EPOCH) != null) {
                    differences.add(e.getMessage());
                }
                continue;
            }
            for (String day : List.of("2027-03-28", "2027-10-31", "2028-02-28", "2027-07-30")) {
                Instant after = Instant.parse(day + "T00:00:00Z").plusMillis(random.nextInt(7_200_000));
                if (!Objects.equals(plain.next(after), spring.next(after))) {
                    differences.add(
                            spring + " after " + after + ": " + plain.next(after) + ", not " + spring.next(after));
                    break;
                }
            }
        }

        assertThat(differences).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@hourly",
                "0 0 0/1 * * *",
                "0 0 0-23 * * *",
                "0 */60 * * * *",
                "0 0/15 2 * * *",
                "0 0 1-6 * * *",
                "0 0 9 31W * *",
                "0 0 9 31W * FRI",
                "0 0 9 31W * FRI#5",
                "0 0 9 30W * FRI#5",
                "0 0 9 29W * FRI#4"
            })
    void shouldFollowTheClockAsSpringDoesHoweverItIsWritten(String expression) {
        ZoneId zone = ZoneId.of("Europe/Berlin");
        CronExpression spring = CronExpression.parse(expression);
        CronSchedule plain = CronExpressions.parse(expression, zone);
        for (String day : List.of("2027-03-28", "2027-10-31")) {
            ZonedDateTime time = LocalDate.parse(day).atStartOfDay(zone);
            for (int i = 0; i < 12; i++) {
                Instant after = time.toInstant();
                time = spring.next(time);
                assertThat(plain.next(after)).isEqualTo(time.toInstant());
            }
        }
    }
}
