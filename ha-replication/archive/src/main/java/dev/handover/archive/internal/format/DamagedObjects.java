package dev.handover.archive.internal.format;

import dev.handover.archive.DamagedObjectException;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Creates {@link DamagedObjectException}s, whose constructor is no part of the public API. */
public final class DamagedObjects {
    private static volatile @Nullable BiFunction<String, String, DamagedObjectException> constructor;

    private DamagedObjects() {}

    /** Called by {@link DamagedObjectException} when that class is initialized. */
    public static void install(BiFunction<String, String, DamagedObjectException> function) {
        constructor = function;
    }

    /** Returns the exception that says what is wrong with the object of this name. */
    static DamagedObjectException exception(String name, String what) {
        try {
            MethodHandles.lookup().ensureInitialized(DamagedObjectException.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the class of the exception is public", e);
        }
        return Objects.requireNonNull(constructor, "constructor").apply(name, what);
    }
}
