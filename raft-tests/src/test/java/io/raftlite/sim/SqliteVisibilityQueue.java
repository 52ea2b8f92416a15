package io.raftlite.sim;

import io.raftlite.replica.DurableStateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** A {@link VisibilityQueue} in SQLite. Its timer sees only committed jobs, and leaves a read transaction open. */
public class SqliteVisibilityQueue extends VisibilityQueue implements DurableStateMachine {
    private Connection db;

    public SqliteVisibilityQueue() {
        this(Bug.NONE);
    }

    SqliteVisibilityQueue(Bug bug) {
        super(bug);
    }

    @Override
    public void open(Path directory) throws SQLException {
        db = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("jobs.db"));
        execute("PRAGMA synchronous = OFF");
        execute("PRAGMA journal_mode = WAL");
        execute("CREATE TABLE IF NOT EXISTS jobs (receipt INTEGER, deadline INTEGER)");
        execute("CREATE TABLE IF NOT EXISTS raft (id INTEGER PRIMARY KEY, record BLOB)");
        db.setAutoCommit(false);
        jobs = committed();
        hasLostTimer = bug == Bug.LOST_IN_RESTORE && !jobs.isEmpty();
    }

    private List<Job> committed() {
        try (Statement select = db.createStatement();
                ResultSet rows = select.executeQuery("SELECT * FROM jobs ORDER BY rowid")) {
            List<Job> all = new ArrayList<>();
            while (rows.next()) {
                all.add(new Job(rows.getLong(1), rows.getLong(2)));
            }
            return all;
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    @Override
    Optional<Long> nextDeadline() {
        return committed().stream()
                .filter(job -> job.receipt() > 0)
                .map(Job::deadlineMillis)
                .min(Long::compare);
    }

    @Override
    public void records(BiConsumer<Long, byte[]> receiver) throws SQLException {
        try (Statement select = db.createStatement();
                ResultSet rows = select.executeQuery("SELECT * FROM raft")) {
            while (rows.next()) {
                receiver.accept(rows.getLong(1), rows.getBytes(2));
            }
        }
    }

    @Override
    public void commit(long index, byte[] record, List<Long> obsolete) throws SQLException {
        execute("DELETE FROM jobs");
        for (Job job : jobs) {
            execute("INSERT INTO jobs VALUES (?, ?)", job.receipt(), job.deadlineMillis());
        }
        for (long id : obsolete) {
            execute("DELETE FROM raft WHERE id = ?", id);
        }
        execute("INSERT INTO raft VALUES (?, ?)", index, record);
        db.commit();
    }

    /** Ends the read transaction, in which a checkpoint fails. */
    @Override
    public void sync() throws SQLException {
        db.setAutoCommit(true);
        execute("PRAGMA wal_checkpoint(TRUNCATE)");
        db.setAutoCommit(false);
    }

    @Override
    public View view() {
        List<Job> state = committed();
        return new View() {
            @Override
            public ByteBuffer query(long timeMillis, ByteBuffer query) {
                return results().encode(remainingMillis(state, timeMillis));
            }

            @Override
            public byte[] digest() {
                return state.toString().getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() throws SQLException {
        db.close();
    }

    private void execute(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.execute();
        }
    }
}
