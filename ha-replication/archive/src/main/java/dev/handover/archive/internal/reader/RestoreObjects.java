package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.maintenance.KeyCheck;
import dev.handover.archive.internal.store.TimeLimitedStore;
import dev.handover.internal.Environment;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.LongConsumer;

/** Opens objects for a restore. */
public final class RestoreObjects {
    private final ArchiveStore store;
    private final Retries retries;
    private final ArchiveKeys keys;
    private final LongConsumer progress;

    /**
     * Creates access to a store.
     *
     * @param progress receives the number of additional bytes that were read from the store
     */
    public RestoreObjects(ArchiveStore store, ArchiveKeys keys, LongConsumer progress) {
        this.store = store;
        retries = new Retries(store);
        this.keys = keys;
        this.progress = progress;
    }

    /**
     * Opens an object.
     *
     * @throws RestoreFailedException if its key is missing
     */
    public ObjectReader open(Stored object) throws IOException {
        String name = object.name().toString();
        ObjectReader reader = new ObjectReader(object.name(), new Counted(store.get(name), progress), keys.internals());
        String key = reader.header().keyId();
        if (!key.isEmpty() && !keys.internals().has(key)) {
            reader.close();
            throw new RestoreFailedException(keys.internals().missing(name, key));
        }
        return reader;
    }

    /** Refuses keys that have the right name, and do not decrypt these histories. */
    public void checkKeys(GroupId group, List<ArchiveHistory> histories) throws IOException, RestoreRefusedException {
        List<String> wrong = retries.call(() -> KeyCheck.wrong(store, keys.internals(), group, histories));
        if (!wrong.isEmpty()) {
            throw new RestoreRefusedException("the key '" + String.join("', '", wrong)
                    + "' is another one than the archive of group " + group + " was encrypted with under this name");
        }
    }

    ArchiveHistory listAgain(ArchiveHistory history) throws IOException {
        return ArchiveHistory.list(store, history.group(), history.lineage());
    }

    Environment environment() {
        return TimeLimitedStore.of(store).environment();
    }

    public Retries retries() {
        return retries;
    }

    private static final class Counted extends FilterInputStream {
        private final LongConsumer progress;

        Counted(InputStream in, LongConsumer progress) {
            super(in);
            this.progress = progress;
        }

        @Override
        public int read() throws IOException {
            int read = super.read();
            progress.accept(read < 0 ? 0 : 1);
            return read;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            int read = super.read(bytes, from, length);
            progress.accept(Math.max(0, read));
            return read;
        }
    }
}
