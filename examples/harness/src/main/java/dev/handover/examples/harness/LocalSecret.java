package dev.handover.examples.harness;

import java.util.UUID;

/** The secret by which the voters of one run recognise each other. Each {@link Jvm} inherits it. */
public final class LocalSecret {
    /** The environment variable from which Handover takes a secret. */
    public static final String VARIABLE = "HANDOVER_SECRET";

    /** The secret in this process's environment, or else a new one. */
    public static final String VALUE =
            System.getenv().getOrDefault(VARIABLE, UUID.randomUUID().toString());

    private LocalSecret() {}
}
