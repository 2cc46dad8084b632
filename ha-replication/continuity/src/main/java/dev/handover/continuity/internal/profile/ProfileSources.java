package dev.handover.continuity.internal.profile;

import dev.handover.continuity.Profiles;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives other modules the facts behind {@link Profiles}, which are no part of its public API. */
public final class ProfileSources {
    private static volatile @Nullable Function<Profiles, ProfileSource> access;

    private ProfileSources() {}

    /** Called by {@link Profiles} when that class is initialized, and therefore before an instance exists. */
    public static void install(Function<Profiles, ProfileSource> function) {
        access = function;
    }

    /** Returns the source of the profiles. */
    public static ProfileSource of(Profiles profiles) {
        return Objects.requireNonNull(access, "access").apply(profiles);
    }
}
