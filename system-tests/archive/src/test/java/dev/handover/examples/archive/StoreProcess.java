package dev.handover.examples.archive;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.store.FileArchiveStore;
import dev.handover.harness.Child;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * A process that serves a {@link FileArchiveStore} to {@link SocketStore}s: directory, port on the loopback
 * interface.
 */
final class StoreProcess {
    private StoreProcess() {}

    public static void main(String[] arguments) throws IOException {
        Child.endWithParent();
        ArchiveStore store = FileArchiveStore.open(Path.of(arguments[0]));
        try (ServerSocket server =
                new ServerSocket(Integer.parseInt(arguments[1]), 50, InetAddress.getLoopbackAddress())) {
            System.out.println("ready");
            while (true) {
                Socket socket = server.accept();
                new Thread(() -> serve(store, socket)).start();
            }
        }
    }

    private static void serve(ArchiveStore store, Socket socket) {
        try (socket;
                DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()))) {
            answer(store, in, out);
        } catch (IOException e) { // the client was killed, or has read enough
            LoggerFactory.getLogger(StoreProcess.class).debug("a connection has ended", e);
        }
    }

    private static void answer(ArchiveStore store, DataInputStream in, DataOutputStream out) throws IOException {
        int what = in.readByte();
        String name = in.readUTF();
        switch (what) {
            case SocketStore.PUT -> out.writeBoolean(store.putIfAbsent(name, SocketStore.content(in)));
            case SocketStore.GET -> {
                try (InputStream content = store.get(name)) {
                    out.writeBoolean(true);
                    SocketStore.copy(content, out);
                } catch (NoSuchFileException e) {
                    out.writeBoolean(false);
                }
            }
            case SocketStore.LIST -> {
                ArchiveStore.Page page = store.list(name, in.readUTF());
                out.writeInt(page.items().size());
                for (ArchiveStore.Item item : page.items()) {
                    out.writeUTF(item.name());
                    out.writeLong(item.bytes());
                }
                out.writeBoolean(page.more());
            }
            case SocketStore.DELETE -> {
                store.delete(name);
                out.writeBoolean(true);
            }
            default -> throw new IOException("unknown request " + what);
        }
    }
}
