package dev.handover.admin.internal.settings;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A value that describes the cluster, and can therefore be set once for all commands. */
public enum Setting {
    ADDRESS(Kind.LOCATION),
    DATABASE(Kind.LOCATION),
    VOTERS(Kind.LOCATION),
    ZOOKEEPER(Kind.LOCATION),
    CLUSTER(Kind.NAME),
    NODE_CLUSTER(Kind.NAME),
    SECRET(Kind.CREDENTIAL),
    TLS_CERTIFICATE(Kind.FILE),
    TLS_KEY(Kind.FILE),
    TLS_TRUST(Kind.FILE),
    TLS_CHECK(Kind.TEXT),
    DRIVER(Kind.FILE),
    DATABASE_USERNAME(Kind.CREDENTIAL),
    DATABASE_PASSWORD(Kind.CREDENTIAL),
    ZOOKEEPER_USERNAME(Kind.CREDENTIAL),
    ZOOKEEPER_PASSWORD(Kind.CREDENTIAL),
    ZOOKEEPER_TRUST(Kind.FILE),
    ZOOKEEPER_TRUST_PASSWORD(Kind.CREDENTIAL),
    ZOOKEEPER_KEY(Kind.FILE),
    ZOOKEEPER_KEY_PASSWORD(Kind.CREDENTIAL),
    ZOOKEEPER_ACL(Kind.TEXT),
    STORE(Kind.TEXT),
    ARCHIVE_KEYS(Kind.FILE);

    /** The prefix of variables. {@code HANDOVER_} would collide with the properties of an application. */
    static final String PREFIX = "HA_ADMIN_";

    /** How a setting is treated. */
    enum Kind {
        /** Says where the cluster is. All of these count as one setting. */
        LOCATION,
        /** Names the cluster at a location, and is overridden together with it. */
        NAME,
        /** A path, which is relative to the file of settings if it is written there. */
        FILE,
        /** Is no option, because other users can see command lines. */
        CREDENTIAL,
        TEXT
    }

    private final Kind kind;

    Setting(Kind kind) {
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }

    /** Returns the name in a file, such as {@code tls-key}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the name on a command line, such as {@code --tls-key}. */
    public String option() {
        return "--" + key();
    }

    /** Returns the name of the variable, such as {@code HA_ADMIN_TLS_KEY}. */
    public String variable() {
        return PREFIX + name();
    }

    /** Returns the variable that the application has for it. */
    Optional<String> releasedVariable() {
        return switch (this) {
            case SECRET, DATABASE_USERNAME, DATABASE_PASSWORD, ZOOKEEPER_USERNAME, ZOOKEEPER_PASSWORD ->
                Optional.of("HANDOVER_" + name());
            default -> Optional.empty();
        };
    }

    /** Returns whether the value must never be shown. */
    public boolean isSecret() {
        return this == SECRET || name().endsWith("PASSWORD");
    }

    /** Returns the setting with this name on a command line. */
    public static Optional<Setting> ofOption(String option) {
        return Arrays.stream(values())
                .filter(setting -> setting.option().equals(option))
                .findFirst();
    }

    /** Returns the advice for an option that is a credential; empty for any other word. */
    public static Optional<String> refusalOf(String option) {
        return ofOption(option)
                .filter(setting -> setting.kind == Kind.CREDENTIAL)
                .map(setting -> option + " is no option, because other users can see command lines. Set the variable "
                        + setting.variable() + ", or " + setting.key() + " in the file of settings");
    }

    /** Returns the setting whose name differs least from this one, if by at most two characters. */
    public static Optional<Setting> similarTo(String name) {
        String key = name.toLowerCase(Locale.ROOT).replace('_', '-');
        return Arrays.stream(values())
                .filter(setting -> distance(setting.key(), key) <= 2)
                .min((a, b) -> distance(a.key(), key) - distance(b.key(), key));
    }

    private static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        Arrays.setAll(row, column -> column);
        for (int i = 0; i < a.length(); i++) {
            int diagonal = row[0];
            row[0] = i + 1;
            for (int j = 0; j < b.length(); j++) {
                int replaced = diagonal + (a.charAt(i) == b.charAt(j) ? 0 : 1);
                diagonal = row[j + 1];
                row[j + 1] = Math.min(replaced, Math.min(row[j], row[j + 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
