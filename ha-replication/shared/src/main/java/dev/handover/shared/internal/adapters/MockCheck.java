package dev.handover.shared.internal.adapters;

import dev.handover.shared.SharedState;

/** Refuses the mock of a shared state, which has no inside for an adapter to work with. */
public final class MockCheck {
    private MockCheck() {}

    /**
     * Returns the state, unless it is a mock.
     *
     * @param data what the adapter stores, in the plural
     */
    public static SharedState requireReal(SharedState shared, String data) {
        if (shared.internals() == null) {
            throw new IllegalStateException("the SharedState is a mock, which cannot store the application's " + data
                    + ". Use @MockitoSpyBean instead of @MockitoBean, and stub the calls that should fail. To begin"
                    + " each test with an empty state, call SharedState.clear()");
        }
        return shared;
    }
}
