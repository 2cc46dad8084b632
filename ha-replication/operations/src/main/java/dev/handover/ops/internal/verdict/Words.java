package dev.handover.ops.internal.verdict;

import dev.handover.NodeId;
import dev.handover.continuity.internal.risk.RiskText;
import dev.handover.replication.recovery.internal.RecoverLine;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the sentences of a verdict. */
public final class Words {
    public static final String RUN_RECOVER = RecoverLine.ADVICE.replace("'ha-admin recover'", "this") + ":";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private Words() {}

    /** Returns the purpose of {@code ha-admin recover}, in the words of the nodes' logs. */
    public static String ifLost(String what) {
        return "Only if " + what + " is lost for good, " + RUN_RECOVER;
    }

    /** Returns the purpose of a command line of {@code ha-admin recover}, which may name lost nodes. */
    public static String ifLost(String what, String command) {
        String purpose = ifLost(what);
        return command.contains(" --lost ") ? purpose.replaceFirst(":$", ". Leave out the nodes in --lost:") : purpose;
    }

    /** Returns {@code Node a is}, or {@code Nodes a and b are}. */
    public static String subject(String noun, Collection<?> names, String one, String several) {
        return capital(RiskText.named(noun, names)) + " " + (names.size() == 1 ? one : several);
    }

    /** Returns the title of the problem that a service has no traffic. It is the same in all releases. */
    public static String gone(String service) {
        return "The live colour of service " + service + " is gone";
    }

    static String nodes(Collection<NodeId> nodes) {
        return RiskText.named("node", nodes);
    }

    static String groups(Collection<GroupState> groups) {
        return RiskText.named("group", groups.stream().map(group -> group.id).toList());
    }

    static String groups(Collection<GroupState> groups, String one, String several) {
        return capital(groups(groups)) + " " + (groups.size() == 1 ? one : several);
    }

    /** Sorts things into those of which one sentence can speak. */
    static <T, K extends Comparable<K>> Map<K, List<T>> alike(Collection<T> things, Function<T, K> key) {
        return things.stream().collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
    }

    /** Does the same for keys without an order. */
    static <T> Collection<List<T>> inOrder(Stream<T> things, Function<T, List<Object>> key) {
        return things.collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    /** Returns the texts that are not empty, each as a sentence. */
    static String sentences(String... texts) {
        StringBuilder all = new StringBuilder();
        for (String text : texts) {
            if (!text.isEmpty()) {
                all.append(all.isEmpty() ? "" : " ").append(capital(text)).append(text.endsWith(".") ? "" : ".");
            }
        }
        return all.toString();
    }

    /** Capitalises the first word, unless it is a name such as {@code minInSync} or {@code handover.zone}. */
    static String capital(String text) {
        int end = 0;
        while (end < text.length() && text.charAt(end) >= 'a' && text.charAt(end) <= 'z') {
            end++;
        }
        boolean isWord = end > 0 && (end == text.length() || " ,:".indexOf(text.charAt(end)) >= 0);
        return isWord ? Character.toUpperCase(text.charAt(0)) + text.substring(1) : text;
    }

    /** Returns the node of a name that another node has sent; empty if it is no name. */
    public static Optional<NodeId> node(String name) {
        return NAME.matcher(name).matches() ? Optional.of(NodeId.of(name)) : Optional.empty();
    }
}
