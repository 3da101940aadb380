package io.topgun.node.gateway;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.http.javadsl.model.headers.EntityTag;

/**
 * One version of a file of the page.
 *
 * @param changed as the kernel keeps it. The time of modification is set by who unpacks a file, and reproducible builds give all the same;
 *     nor does the length tell, where only the hashes in the names of assets differ
 * @param bytes as a file may grow within one tick of that clock
 */
record PageFile(Path path, FileTime changed, long bytes) {
    static PageFile of(Path path) throws IOException {
        return new PageFile(path, (FileTime) Files.getAttribute(path, "unix:ctime"), Files.size(path));
    }

    boolean isCurrent() throws IOException {
        return equals(of(path));
    }

    EntityTag tag() {
        return EntityTag.create(
                Long.toHexString(changed.to(TimeUnit.NANOSECONDS)) + "-" + Long.toHexString(bytes), false);
    }
}
