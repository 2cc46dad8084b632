package dev.handover.jobs.internal;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A leader's question in the {@link JobCatalog}: which instance has a thread for this job? Instances answer on a thread
 * of the job's scheduler, so a busy one answers when it becomes free.
 *
 * @param id tells the answers from earlier ones; empty if there is no question
 */
record ThreadSearch(String id, List<String> free) {
    static final ThreadSearch NONE = new ThreadSearch("", List.of());

    ThreadSearch answeredBy(String instance) {
        return id.isEmpty() || free.contains(instance)
                ? this
                : new ThreadSearch(
                        id, Stream.concat(free.stream(), Stream.of(instance)).toList());
    }

    /** Writes each instance as its position among these. */
    String encode(List<String> instances) {
        return id
                + free.stream()
                        .filter(instances::contains)
                        .map(one -> " " + instances.indexOf(one))
                        .collect(Collectors.joining());
    }

    static ThreadSearch decode(String text, List<String> instances) {
        List<String> words = List.of(text.split(" ", -1));
        return new ThreadSearch(
                words.get(0),
                words.stream()
                        .skip(1)
                        .map(Integer::parseInt)
                        .filter(place -> place >= 0 && place < instances.size())
                        .map(instances::get)
                        .toList());
    }
}
