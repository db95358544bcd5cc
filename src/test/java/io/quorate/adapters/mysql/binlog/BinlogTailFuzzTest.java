package io.quorate.adapters.mysql.binlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages the binary logs that {@code SampleLogs} has recorded. For a long run, set {@code fuzz.cases}. */
@ParameterizedClass
@ValueSource(strings = {"MYSQL_8_4", "MARIADB_10_11", "MARIADB_11_8"})
@Timeout(600)
class BinlogTailFuzzTest {

    private static final int CASES = Integer.getInteger("fuzz.cases", 2_000);
    private static final String FILE = "sample.000002";
    private static final int MAGIC_BYTES = 4;
    private static final int HEADER_BYTES = 19;
    private static final int SIZE_OFFSET = 9;
    private static final int CHECKSUM_BYTES = 4;

    private final List<byte[]> events = new ArrayList<>();
    private final GtidSet common;
    private final GtidSet errant;
    private final BinlogCoordinates end;
    private final List<String> intactChanges;

    BinlogTailFuzzTest(String server) throws IOException {
        byte[] file;
        try (InputStream input =
                Objects.requireNonNull(getClass().getResourceAsStream("/binlog/" + server + ".binlog"))) {
            file = input.readAllBytes();
        }
        List<GtidSet> gtids = new ArrayList<>();
        for (int start = MAGIC_BYTES; start < file.length; ) {
            byte[] event = Arrays.copyOfRange(file, start, start + buffer(file).getInt(start + SIZE_OFFSET));
            events.add(event);
            LoggedTransaction.startedBy(new RawEvent(event, true)).ifPresent(started -> gtids.add(started.gtid()));
            start += event.length;
        }
        // A server's current file has no rotate event at its end.
        byte[] rotate = events.remove(events.size() - 1);
        end = BinlogCoordinates.binary(FILE, file.length - rotate.length);
        common = gtids.get(0);
        errant = UnreplicatedTransactions.of(
                gtids.stream().reduce(GtidSet::union).orElseThrow(), common);
        intactChanges = decode(events).map(BinlogTailFuzzTest::describe).orElseThrow();
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Reads as {@link BinlogDump} does. Empty after a refusal, which must leave no row to apply. */
    private Optional<List<RowChange>> decode(List<byte[]> stream) {
        BinlogTail tail = new BinlogTail(common);
        tail.test(new RawEvent(artificialRotate(), false));
        boolean hasChecksums = false;
        for (byte[] bytes : stream) {
            RawEvent event = new RawEvent(bytes, hasChecksums);
            hasChecksums = event.isFormatDescription() ? event.announcesChecksums() : hasChecksums;
            if (!tail.test(event)) {
                break;
            }
        }
        try {
            tail.requireComplete(errant, end);
        } catch (IrreversibleException e) {
            assertThatIllegalStateException().isThrownBy(tail::changes);
            return Optional.empty();
        }
        assertThat(tail.statements(/* isMariaDb= */ false).setUp()).isNotEmpty();
        return Optional.of(tail.changes());
    }

    private static byte[] artificialRotate() {
        byte[] name = FILE.getBytes(StandardCharsets.UTF_8);
        byte[] event = new byte[HEADER_BYTES + Long.BYTES + name.length];
        buffer(event)
                .putInt(0)
                .put((byte) EventType.ROTATE)
                .putInt(1)
                .putInt(event.length)
                .putInt(0)
                .putShort((short) 0x20)
                .putLong(MAGIC_BYTES)
                .put(name);
        return event;
    }

    private static List<String> describe(List<RowChange> changes) {
        return changes.stream()
                .map(change -> change.table().name() + " " + change.before().map(BinlogTailFuzzTest::hex) + " "
                        + change.after().map(BinlogTailFuzzTest::hex))
                .toList();
    }

    private static String hex(RowImage image) {
        return image.columns() + HexFormat.of().formatHex(image.encoded());
    }

    private List<byte[]> damaged(Consumer<List<byte[]>> damage) {
        List<byte[]> stream = new ArrayList<>(events.stream().map(byte[]::clone).toList());
        damage.accept(stream);
        return stream;
    }

    /** Damage that changes no row need not be refused. That includes parts of the format description, which a server changes too. */
    private void assertRefusedOrWhole(String name, boolean mustBeRefused, Consumer<List<byte[]>> damage) {
        Optional<List<String>> result = decode(damaged(damage)).map(BinlogTailFuzzTest::describe);
        assertThat(result)
                .as(name)
                .isIn(Optional.empty(), mustBeRefused ? Optional.empty() : Optional.of(intactChanges));
    }

    @Test
    void theIntactLogHasEveryChange() {
        assertThat(intactChanges).hasSize(7);
    }

    @Test
    void everyFlippedBitIsRefused() {
        for (int index = 0; index < events.size(); index++) {
            int event = index;
            for (int position = 0; position < events.get(event).length * Byte.SIZE; position++) {
                int bit = position;
                assertRefusedOrWhole(
                        "bit " + bit + " of event " + event, event > 0, stream -> flip(stream.get(event), bit));
            }
        }
    }

    private static void flip(byte[] bytes, int bit) {
        bytes[bit / Byte.SIZE] = (byte) (bytes[bit / Byte.SIZE] ^ (1 << (bit % Byte.SIZE)));
    }

    @Test
    void lostRepeatedSwappedOrCutEventsNeverChangeTheRows() {
        for (int seed = 0; seed < CASES; seed++) {
            Random random = new Random(new Random(seed).nextLong());
            assertRefusedOrWhole(
                    "seed " + seed,
                    /* mustBeRefused= */ false,
                    stream -> {
                        int first = random.nextInt(stream.size());
                        int second = random.nextInt(stream.size());
                        byte[] event = stream.get(first);
                        switch (random.nextInt(5)) {
                            case 0 ->
                                stream.subList(Math.min(first, second), Math.max(first, second) + 1)
                                        .clear();
                            case 1 -> stream.add(second, event);
                            // From 11.4 on, MariaDB gives the events within a transaction no position, so only their
                            // size is known.
                            case 2 ->
                                Collections.swap(
                                        stream, first, new RawEvent(event, true).endPosition() == 0 ? first : second);
                            case 3 ->
                                stream.set(first, Arrays.copyOf(event, random.nextInt(HEADER_BYTES, event.length + 9)));
                            default -> overwrite(event, 0, event.length, random);
                        }
                    });
        }
    }

    private static void overwrite(byte[] bytes, int from, int to, Random random) {
        int start = random.nextInt(from, to);
        int[] values = {0, 1, 0x7f, 0x80, 0xfb, 0xfc, 0xfe, 0xff, random.nextInt(256)};
        for (int i = Math.min(to, start + 1 + random.nextInt(4)) - 1; i >= start; i--) {
            bytes[i] = (byte) values[random.nextInt(values.length)];
        }
    }

    /** As with {@code binlog_checksum=NONE}. A changed value cannot be noticed then, but no length may crash the decoder. */
    @Test
    void damageWithAValidChecksumIsRefusedOrDecoded() {
        int refusals = 0;
        for (int seed = 0; seed < CASES; seed++) {
            Random random = new Random(new Random(seed).nextLong());
            Optional<List<RowChange>> result = decode(damaged(stream -> {
                byte[] event = stream.get(random.nextInt(stream.size()));
                int checksumAt = event.length - CHECKSUM_BYTES;
                overwrite(event, random.nextBoolean() ? HEADER_BYTES : 0, checksumAt, random);
                CRC32 checksum = new CRC32();
                checksum.update(event, 0, checksumAt);
                buffer(event).putInt(checksumAt, (int) checksum.getValue());
            }));
            result.ifPresent(BinlogTailFuzzTest::describe);
            refusals += result.isEmpty() ? 1 : 0;
        }
        assertThat(refusals).isBetween(CASES / 10, CASES * 9 / 10);
    }

    /** MariaDB logs documents as text, which is then just another kind of damage. */
    @Test
    void aDamagedDocumentIsRefusedOrConverted() {
        byte[] intact = (byte[]) Objects.requireNonNull(
                decode(events).orElseThrow().get(0).after().orElseThrow().value(3));
        int refusals = 0;
        for (int seed = 0; seed < CASES; seed++) {
            byte[] document = intact.clone();
            Random random = new Random(new Random(seed).nextLong());
            overwrite(document, 0, document.length, random);
            overwrite(document, 0, document.length, random);
            refusals += JsonText.of(document).isEmpty() ? 1 : 0;
        }
        assertThat(refusals).isGreaterThan(CASES / 10);
    }
}
