package dev.handover.replication.register.internal;

/** Runs inside the class loader of a mutant of the registers. */
public final class RegisterHunt {
    private RegisterHunt() {}

    /** Returns the failure of this history; empty if it passes. */
    public static String hunt(long seed, long steps) {
        try {
            new RegisterWorld(seed).run(RegisterWorld.ROUNDS);
            return "";
        } catch (RuntimeException | AssertionError e) {
            String message = String.valueOf(e.getMessage());
            return "history " + seed + ", " + message.substring(0, Math.min(110, message.length()));
        }
    }
}
