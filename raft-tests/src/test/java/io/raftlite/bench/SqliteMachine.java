package io.raftlite.bench;

import io.raftlite.replica.DurableStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.BiConsumer;

/** {@link ValueCommands} in SQLite, with the settings of the manual. Only its writes are measured, so it has no views. */
@SuppressWarnings("NullAway.Init") // The node calls open first.
public final class SqliteMachine implements DurableStateMachine {
    private String url;
    private Connection db;
    private PreparedStatement putValue;
    private PreparedStatement putRecord;
    private PreparedStatement deleteRecord;

    @Override
    public void open(Path directory) throws SQLException {
        // Without this option, the driver runs a query after each INSERT.
        url = "jdbc:sqlite:" + directory.resolve("values.db") + "?jdbc.get_generated_keys=false";
        db = DriverManager.getConnection(url);
        execute(
                "PRAGMA journal_mode = WAL",
                "PRAGMA synchronous = NORMAL",
                "CREATE TABLE IF NOT EXISTS data (id INTEGER PRIMARY KEY, value BLOB)",
                "CREATE TABLE IF NOT EXISTS raft (id INTEGER PRIMARY KEY, record BLOB)");
        db.setAutoCommit(false);
        putValue = db.prepareStatement("INSERT INTO data VALUES (?1, ?2) ON CONFLICT DO UPDATE SET value = ?2");
        putRecord = db.prepareStatement("INSERT INTO raft VALUES (?, ?)");
        deleteRecord = db.prepareStatement("DELETE FROM raft WHERE id = ?");
    }

    private void execute(String... statements) throws SQLException {
        for (String text : statements) {
            try (Statement statement = db.createStatement()) {
                statement.execute(text);
            }
        }
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        try {
            put(putValue, command.getLong(), ValueCommands.rest(command));
            return ValueCommands.nothing();
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static void put(PreparedStatement insert, long id, byte[] bytes) throws SQLException {
        insert.setLong(1, id);
        insert.setBytes(2, bytes);
        insert.executeUpdate();
    }

    @Override
    public void records(BiConsumer<Long, byte[]> receiver) throws SQLException {
        try (Statement select = db.createStatement();
                ResultSet rows = select.executeQuery("SELECT id, record FROM raft")) {
            while (rows.next()) {
                receiver.accept(rows.getLong(1), rows.getBytes(2));
            }
        }
    }

    @Override
    public void commit(long index, byte[] record, List<Long> obsolete) throws SQLException {
        for (long old : obsolete) {
            deleteRecord.setLong(1, old);
            deleteRecord.executeUpdate();
        }
        put(putRecord, index, record);
        db.commit();
    }

    @Override
    public void sync() throws SQLException {
        db.setAutoCommit(true);
        execute("PRAGMA synchronous = FULL", "PRAGMA user_version = 1", "PRAGMA synchronous = NORMAL");
        db.setAutoCommit(false);
    }

    @Override
    public View view() {
        throw new UnsupportedOperationException("the benchmark only writes to SQLite");
    }

    @Override
    public boolean copyTo(Path directory) throws SQLException {
        try (Connection reader = DriverManager.getConnection(url);
                PreparedStatement vacuum = reader.prepareStatement("VACUUM INTO ?")) {
            vacuum.setString(1, directory.resolve("values.db").toString());
            vacuum.execute();
            return true;
        }
    }

    @Override
    public void close() throws SQLException {
        db.close();
    }
}
