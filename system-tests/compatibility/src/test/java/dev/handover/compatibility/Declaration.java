package dev.handover.compatibility;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One line of an {@link Api}: the head of a type, a supertype, a field, a constructor ({@code new}) or a method. It is
 * public unless it says {@code protected}. An element of an annotation is abstract if it has no default.
 */
record Declaration(List<String> modifiers, String signature) implements Comparable<Declaration> {
    static final String EXTENDS = "extends ";

    private static final Set<String> RESTRICTIONS = Set.of("protected", "abstract", "final", "sealed", "checked");
    private static final Set<String> OTHERS = Set.of("deprecated", "static", "varargs");
    private static final List<String> KINDS = List.of("class ", "interface ", "enum ", "record ", "@interface ");
    private static final Comparator<Declaration> ORDER = Comparator.comparing((Declaration one) -> !one.isHead())
            .thenComparing(one -> !one.isSupertype())
            .thenComparing(Declaration::signature)
            .thenComparing(Declaration::toString);

    static Declaration parse(String line) {
        List<String> words = List.of(line.split(" ", -1));
        List<String> modifiers = words.stream()
                .takeWhile(word -> RESTRICTIONS.contains(word) || OTHERS.contains(word))
                .toList();
        return new Declaration(modifiers, String.join(" ", words.subList(modifiers.size(), words.size())));
    }

    boolean is(String modifier) {
        return modifiers.contains(modifier);
    }

    boolean isHead() {
        return KINDS.stream().anyMatch(signature::startsWith);
    }

    boolean isSupertype() {
        return signature.startsWith(EXTENDS);
    }

    /** Returns the name of the supertype, without type arguments. */
    String supertype() {
        return signature.substring(EXTENDS.length()).replaceFirst("<.*", "");
    }

    boolean isField(String name) {
        return !isHead() && !isSupertype() && !signature.contains("(") && signature.endsWith(" " + name);
    }

    /** Returns whether each use of the earlier declaration compiles and links with this one. */
    boolean replaces(Declaration earlier) {
        return signature.equals(earlier.signature)
                && is("static") == earlier.is("static")
                && (is("varargs") || !earlier.is("varargs"))
                && RESTRICTIONS.stream().filter(this::is).allMatch(earlier::is);
    }

    @Override
    public int compareTo(Declaration other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return String.join(
                " ", Stream.concat(modifiers.stream(), Stream.of(signature)).toList());
    }
}
