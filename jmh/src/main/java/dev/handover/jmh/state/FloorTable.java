package dev.handover.jmh.state;

import dev.handover.jmh.servers.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Stores each batch of the durable floor with one {@code INSERT}, on a thread of its own. Nothing is ever deleted. */
final class FloorTable {
    private record Batch(long lastIndex, byte[] content) {}

    private final BlockingQueue<Batch> batches = new LinkedBlockingQueue<>();
    private volatile long storedIndex;

    /** @param whenStored runs on that thread after each commit */
    FloorTable(int port, Runnable whenStored) {
        new Thread(() -> serve(port, whenStored), "floor-table").start();
    }

    void store(long lastIndex, byte[] content) {
        batches.add(new Batch(lastIndex, content));
    }

    long storedIndex() {
        return storedIndex;
    }

    private void serve(int port, Runnable whenStored) {
        try (Connection connection = DriverManager.getConnection(PostgresServer.url(port));
                Statement create = connection.createStatement();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO batches VALUES (?, ?)")) {
            create.execute("CREATE TABLE batches (last_index bigint PRIMARY KEY, content bytea)");
            while (true) {
                Batch batch = batches.take();
                insert.setLong(1, batch.lastIndex);
                insert.setBytes(2, batch.content);
                insert.executeUpdate();
                storedIndex = batch.lastIndex;
                whenStored.run();
            }
        } catch (SQLException | InterruptedException e) { // callers would wait for ever
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }
}
