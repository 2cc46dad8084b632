package dev.handover.jmh.process;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Options of the form {@code --name value}. Each method takes one option, and refuses a value that is not valid. */
public final class CommandLine {
    private final Map<String, List<String>> left = new LinkedHashMap<>();

    public CommandLine(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i += 2) {
            String option = arguments.get(i);
            if (i + 1 == arguments.size()) {
                throw new IllegalArgumentException("option " + option + " is unknown or has no value; see --help");
            }
            left.computeIfAbsent(option, name -> new ArrayList<>()).add(arguments.get(i + 1));
        }
    }

    /** Returns the last value of the option. */
    public String text(String option, String otherwise) {
        List<String> values = left.remove(option);
        return values == null ? otherwise : values.get(values.size() - 1);
    }

    /** Returns the parts of a value that spaces separate. */
    public List<String> words(String option, String otherwise) {
        String value = text(option, otherwise);
        return value.isBlank() ? List.of() : List.of(value.strip().split(" +"));
    }

    /** Returns the parts of a value that commas separate. */
    public List<String> list(String option, String otherwise) {
        String value = text(option, otherwise);
        List<String> parts = List.of(value.split(",", -1));
        if (Set.copyOf(parts).size() < parts.size()) {
            throw new IllegalArgumentException(option + " " + value + " names one twice; name each once");
        }
        return parts;
    }

    public int number(String option, int otherwise, int least, int most) {
        return parse(option, text(option, Integer.toString(otherwise)), least, most);
    }

    public List<Integer> numbers(String option, String otherwise, int least, int most) {
        return list(option, otherwise).stream()
                .map(part -> parse(option, part, least, most))
                .toList();
    }

    /** Returns all values of an option that may be repeated. Each has the form {@code name=value}. */
    public List<String> pairs(String option) {
        List<String> values = List.copyOf(left.getOrDefault(option, List.of()));
        left.remove(option);
        for (String value : values) {
            if (value.indexOf('=') < 1) {
                throw new IllegalArgumentException(option + " '" + value + "' is not valid; write name=value");
            }
        }
        return values;
    }

    /** Refuses options that no method has taken. */
    public void checkAllTaken() {
        if (!left.isEmpty()) {
            throw new IllegalArgumentException(
                    "option " + left.keySet().iterator().next() + " is unknown; see --help");
        }
    }

    private static int parse(String option, String value, int least, int most) {
        if (!value.matches("\\d{1,9}") || Integer.parseInt(value) < least || Integer.parseInt(value) > most) {
            throw new IllegalArgumentException(option + " '" + value + "' is no number in " + least + ".." + most);
        }
        return Integer.parseInt(value);
    }
}
