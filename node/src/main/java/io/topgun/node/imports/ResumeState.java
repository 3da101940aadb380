package io.topgun.node.imports;

import io.topgun.crdt.Stamp;
import io.topgun.node.files.WholeFile;
import io.topgun.protocol.Level;
import io.topgun.protocol.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/**
 * How far an import has come, as a small file that outlives it. Row n of a file always gets the stamp
 * {@code base + n} of the same writer, so that what is sent twice changes nothing.
 *
 * @param baseTime time of the stamp of row 0
 * @param nodeId node that has persisted the rows
 * @param limits of that node, as text: rows that are beyond them count as done
 * @param rows how many rows from the start are done with
 * @param level the lowest at which one of these was taken for done
 */
record ResumeState(long baseTime, String writer, String nodeId, String limits, long rows, Level level) {

    ResumeState {
        if (!Stamp.isWriter(writer) || rows < 0) {
            throw new IllegalArgumentException("Not a state of an import");
        }
    }

    Stamp stampOf(long row) {
        return new Stamp(baseTime + row, writer);
    }

    ResumeState withRows(long done, Level lowest) {
        return new ResumeState(baseTime, writer, nodeId, limits, done, lowest);
    }

    /** The state to go on with at this node: another one may not have what the first one persisted, and other limits may let in what was left out. */
    ResumeState at(String node, Limits now) {
        boolean isSame = nodeId.equals(node) && limits.equals(now.toString());
        return isSame ? this : new ResumeState(baseTime, writer, node, now.toString(), 0, Level.REPLICATED);
    }

    /** The state in a file; empty if there is none, or none that can be read. */
    static Optional<ResumeState> load(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Properties text = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            text.load(in);
            return Optional.of(new ResumeState(
                    Long.parseLong(text.getProperty("baseTime", "")),
                    text.getProperty("writer", ""),
                    text.getProperty("nodeId", ""),
                    text.getProperty("limits", ""),
                    Long.parseLong(text.getProperty("rows", "")),
                    Level.valueOf(text.getProperty("level", "PERSISTED"))));
        } catch (IllegalArgumentException | CharacterCodingException e) {
            return Optional.empty(); // a new import with new stamps is always right
        }
    }

    /** Replaces the file in one step, so that a kill leaves the old state or the new one. */
    void save(Path file) throws IOException {
        Properties text = new Properties();
        text.setProperty("baseTime", Long.toString(baseTime));
        text.setProperty("writer", writer);
        text.setProperty("nodeId", nodeId);
        text.setProperty("limits", limits);
        text.setProperty("rows", Long.toString(rows));
        text.setProperty("level", level.name());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        text.store(bytes, "Where a TopGun import goes on");
        try {
            Files.createDirectories(file.getParent());
            WholeFile.replace(file, bytes.toByteArray());
        } catch (IOException e) {
            throw new IOException(
                    "cannot note how far it has come (" + e
                            + "): set XDG_STATE_HOME to a directory that can be written",
                    e);
        }
    }
}
