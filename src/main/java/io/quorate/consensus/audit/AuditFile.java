package io.quorate.consensus.audit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.consensus.statemachine.AuditChange.Entry;
import io.quorate.model.InstanceKey;
import io.quorate.model.WallTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Set;

/**
 * Appends one tab-separated line for each record: time (UTC), type, host, port, {@code [cluster]} and message. The file
 * is reopened for each record, so it can be rotated at any time. It is created with mode 0640.
 */
final class AuditFile implements AuditSink {

    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    private final Path file;

    AuditFile(Path file) {
        this.file = file;
    }

    @Override
    public void write(Entry entry, String clusterName) throws IOException {
        try (FileChannel channel = FileChannel.open(file, Set.of(CREATE, WRITE, APPEND), permissions())) {
            ByteBuffer line = ByteBuffer.wrap(line(entry, clusterName).getBytes(StandardCharsets.UTF_8));
            while (line.hasRemaining()) {
                channel.write(line);
            }
        }
    }

    private static FileAttribute<?>[] permissions() {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----"))
                }
                : new FileAttribute<?>[0];
    }

    private static String line(Entry entry, String clusterName) {
        return String.join(
                        "\t",
                        TIME_FORMAT.format(LocalDateTime.ofInstant(WallTime.of(entry.at()), ZoneOffset.UTC)),
                        AuditSink.oneLine(entry.type()),
                        AuditSink.oneLine(entry.key().map(InstanceKey::host).orElse("")),
                        entry.key().map(InstanceKey::port).orElse(0).toString(),
                        "[" + AuditSink.oneLine(clusterName) + "]",
                        AuditSink.oneLine(entry.text()))
                + "\n";
    }

    @Override
    public String name() {
        return "AuditLogFile " + file;
    }
}
