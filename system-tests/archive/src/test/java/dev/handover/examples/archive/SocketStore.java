package dev.handover.examples.archive;

import dev.handover.archive.ArchiveStore;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/** An archive in a {@link StoreProcess}, with a connection for each call. */
final class SocketStore implements ArchiveStore {
    static final int PUT = 1;
    static final int GET = 2;
    static final int LIST = 3;
    static final int DELETE = 4;

    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int BLOCK = 16 << 10;

    private final int port;

    SocketStore(int port) {
        this.port = port;
    }

    private final class Call implements AutoCloseable {
        private final Socket socket = new Socket();
        private final DataInputStream in;
        private final DataOutputStream out;

        Call(int what, String name) throws IOException {
            try {
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
                out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
                out.writeByte(what);
                out.writeUTF(name);
            } catch (IOException e) {
                socket.close();
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /** In blocks, the last of which is empty. */
    static void copy(InputStream content, DataOutputStream out) throws IOException {
        while (true) {
            byte[] block = content.readNBytes(BLOCK);
            out.writeInt(block.length);
            out.write(block);
            if (block.length == 0) {
                return;
            }
        }
    }

    /** Fails if the other side ends before the last block. */
    static InputStream content(DataInputStream in) {
        return new InputStream() {
            private byte[] block = {0};
            private int next = 1;

            @Override
            public int read() throws IOException {
                if (next == block.length && block.length > 0) {
                    block = new byte[in.readInt()];
                    in.readFully(block);
                    next = 0;
                }
                return block.length == 0 ? -1 : block[next++] & 0xff;
            }
        };
    }

    @Override
    public boolean putIfAbsent(String name, InputStream content) throws IOException {
        try (Call call = new Call(PUT, name)) {
            copy(content, call.out);
            call.out.flush();
            return call.in.readBoolean();
        }
    }

    @Override
    public InputStream get(String name) throws IOException {
        Call call = new Call(GET, name);
        try {
            call.out.flush();
            if (!call.in.readBoolean()) {
                throw new NoSuchFileException(name);
            }
        } catch (IOException e) {
            call.close();
            throw e;
        }
        return new java.io.FilterInputStream(content(call.in)) {
            @Override
            public void close() throws IOException {
                call.close();
            }
        };
    }

    @Override
    public Page list(String prefix, String after) throws IOException {
        try (Call call = new Call(LIST, prefix)) {
            call.out.writeUTF(after);
            call.out.flush();
            List<Item> items = new ArrayList<>();
            for (int left = call.in.readInt(); left > 0; left--) {
                items.add(new Item(call.in.readUTF(), call.in.readLong()));
            }
            return new Page(items, call.in.readBoolean());
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try (Call call = new Call(DELETE, name)) {
            call.out.flush();
            call.in.readBoolean();
        }
    }
}
