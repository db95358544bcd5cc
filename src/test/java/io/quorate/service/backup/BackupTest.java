package io.quorate.service.backup;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class BackupTest {

    private static final Backup BACKUP = Backup.of(
            new MetadataChange.PutTag(key("db1"), "role", "backup")
                    .applyTo(ReplicatedState.EMPTY)
                    .state(),
            NOW);

    private static byte[] serialize(Backup backup) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        backup.writeTo(out);
        return out.toByteArray();
    }

    private static void assertRefused(byte[] bytes) {
        assertThatThrownBy(() -> Backup.read(new ByteArrayInputStream(bytes)))
                .isInstanceOf(Backup.UnreadableException.class);
        assertThatThrownBy(() -> Backup.verify(new ByteArrayInputStream(bytes)))
                .isInstanceOf(Backup.UnreadableException.class);
    }

    @Test
    void refusesEveryTruncation() throws IOException {
        byte[] intactBytes = serialize(BACKUP);
        assertThat(Backup.read(new ByteArrayInputStream(intactBytes))).isEqualTo(BACKUP);
        for (int length = 0; length < intactBytes.length; length++) {
            assertRefused(Arrays.copyOf(intactBytes, length));
        }
    }

    @Test
    void bitFlipIsRefusedOrLeavesTheStateUnchanged() throws IOException {
        byte[] intactBytes = serialize(BACKUP);
        int refusedCount = 0;
        for (int bit = 0; bit < intactBytes.length * 8; bit++) {
            byte[] damagedBytes = intactBytes.clone();
            damagedBytes[bit / 8] ^= (byte) (1 << (bit % 8));
            try {
                assertThat(Backup.read(new ByteArrayInputStream(damagedBytes))).isEqualTo(BACKUP);
            } catch (Backup.UnreadableException e) {
                refusedCount++;
            }
        }
        assertThat(refusedCount)
                .as("every bit flip is refused, except in bits that gzip does not check")
                .isGreaterThan(intactBytes.length * 7);
    }

    @Test
    void refusesOtherFilesAndNewerFormats() throws IOException {
        byte[] uncompressed = new GZIPInputStream(new ByteArrayInputStream(serialize(BACKUP))).readAllBytes();
        assertRefused(uncompressed);
        assertRefused(gzip(new byte[100]));
        uncompressed[19] = 99;
        assertThatThrownBy(() -> Backup.read(new ByteArrayInputStream(gzip(uncompressed))))
                .isInstanceOf(Backup.UnreadableException.class)
                .hasMessageContaining("99");
    }

    private static byte[] gzip(byte[] uncompressed) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(uncompressed);
        }
        return out.toByteArray();
    }

    @Test
    void refusesAStateBeyondTheMemoryLimit() throws IOException {
        byte[] compressedBackup = serialize(Backup.of(
                new MetadataChange.PutTag(key("db1"), "t", "x".repeat(500_000))
                        .applyTo(ReplicatedState.EMPTY)
                        .state(),
                NOW));
        assertThatThrownBy(() -> Backup.read(new ByteArrayInputStream(compressedBackup), 100_000))
                .isInstanceOf(Backup.UnreadableException.class)
                .hasMessageContaining("-Xmx");
    }

    @Test
    void readsABackupOfFormat3() throws IOException {
        try (InputStream in = BackupTest.class.getResourceAsStream("/golden/format3.backup")) {
            Backup backup = Backup.read(in);
            assertThat(backup.takenAt()).isEqualTo("2026-12-25T10:54:04.532Z");
            assertThat(backup.state().fleet().known()).hasSize(2);
            assertThat(backup.state().metadata().aliasOverrides()).containsValue("shop");
        }
    }

    @Test
    void omitsAccessTokens() {
        ReplicatedState state = new RegistrationChange.GenerateAccessToken("secret", "me", NOW, NOW, NOW, true)
                .applyTo(ReplicatedState.EMPTY)
                .state();
        assertThat(Backup.of(state, NOW).state()).isEqualTo(ReplicatedState.EMPTY);
    }
}
