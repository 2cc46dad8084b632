package dev.handover.jobs.internal;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What an operator has asked for. The time is by the clock of the instance or tool that took the request. */
public record JobAction(String user, Instant time) {
    public JobAction {
        user = RecordText.firstLine(user);
    }

    /** Returns the text by which records know it. */
    String encode() {
        return time + " " + user;
    }

    static @Nullable JobAction decode(String text) {
        int gap = text.indexOf(' ');
        return gap < 0 ? null : new JobAction(text.substring(gap + 1), Instant.parse(text.substring(0, gap)));
    }
}
