package dev.handover.ops.internal.verdict;

import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import java.util.ArrayList;
import java.util.List;

/** Collects the problems of a verdict. A remedy and a command belong to the problem that was added last. */
public final class Problems {
    final List<Problem> all = new ArrayList<>();

    /** @param details each becomes a sentence, unless it is empty */
    Problems add(State state, String title, String... details) {
        return quote(state, title, Words.sentences(details));
    }

    /** @param detail stays as it is, because it may begin with a name */
    public Problems quote(State state, String title, String detail) {
        all.add(new Problem(state, title, detail, "", "", ""));
        return this;
    }

    Problems remedy(String text) {
        Problem last = all.remove(all.size() - 1);
        all.add(new Problem(last.state(), last.title(), last.detail(), Words.sentences(text), "", ""));
        return this;
    }

    public void command(String purpose, String line) {
        Problem last = all.remove(all.size() - 1);
        all.add(new Problem(last.state(), last.title(), last.detail(), last.remedy(), purpose, line));
    }
}
