package io.topgun.node.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** What Java does to files, by the flight recorder: no test sees a missing sync otherwise, short of a power cut. */
public final class FileEvents {
    private FileEvents() {}

    /** The files and directories within one that are synced meanwhile, in their order. */
    public static List<Path> synced(Path within, Runnable meanwhile) throws IOException {
        return files("jdk.FileForce", within, meanwhile);
    }

    /** The same of those that are written. */
    public static List<Path> written(Path within, Runnable meanwhile) throws IOException {
        return files("jdk.FileWrite", within, meanwhile);
    }

    private static List<Path> files(String event, Path within, Runnable meanwhile) throws IOException {
        Path events = Files.createTempFile(within, "files", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable(event).withoutThreshold().with("throttle", "off");
            recording.start();
            meanwhile.run();
            recording.dump(events);
        }
        return RecordingFile.readAllEvents(events).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(one -> Path.of(String.valueOf(one.getString("path"))).normalize())
                .filter(path -> path.startsWith(within))
                .toList();
    }
}
