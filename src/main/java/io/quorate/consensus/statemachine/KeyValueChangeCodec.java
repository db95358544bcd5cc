package io.quorate.consensus.statemachine;

import io.quorate.consensus.statemachine.KeyValueChange.Condition;
import io.quorate.consensus.statemachine.KeyValueChange.PutKeyValues;
import io.quorate.consensus.statemachine.KeyValueChange.WriteKeyValues;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A compact encoding of key-value changes. The first byte gives the kind and cannot start a CBOR map. Counts and
 * lengths are varints, and strings are UTF-8. Encoding or decoding a 256-byte put takes a fraction of a microsecond,
 * compared with several microseconds in CBOR.
 *
 * <pre>
 * 1: count (key value)*
 * 2: count (key flags [version] [value])*   count (key value)*   count key*      flags: 1 version given, 2 value given
 * </pre>
 */
final class KeyValueChangeCodec {

    private static final byte PUT = 1;
    private static final byte WRITE = 2;
    private static final int HAS_VERSION = 1;
    private static final int HAS_VALUE = 2;

    private KeyValueChangeCodec() {}

    static boolean canDecode(byte[] bytes) {
        return bytes.length > 0 && (bytes[0] == PUT || bytes[0] == WRITE);
    }

    static byte[] encode(KeyValueChange change) {
        if (change instanceof PutKeyValues put) {
            Encoder out = new Encoder(PUT, put.pairs());
            out.writePairs(put.pairs());
            return out.toByteArray();
        }
        WriteKeyValues write = (WriteKeyValues) change;
        Encoder out = new Encoder(WRITE, write.puts());
        out.writeConditions(write.conditions());
        out.writePairs(write.puts());
        out.writeStrings(write.deletes());
        return out.toByteArray();
    }

    /**
     * Decodes a change.
     *
     * @throws IllegalArgumentException if the bytes are truncated or followed by extra bytes
     */
    static KeyValueChange decode(byte[] bytes) {
        Decoder in = new Decoder(bytes);
        try {
            KeyValueChange change = bytes[0] == PUT
                    ? new PutKeyValues(in.readPairs())
                    : new WriteKeyValues(in.readConditions(), in.readPairs(), new TreeSet<>(in.readStrings()));
            if (in.position == bytes.length) {
                return change;
            }
        } catch (IndexOutOfBoundsException truncated) {
            throw new IllegalArgumentException(
                    "cannot decode " + bytes.length + " bytes as a key-value change: the input is truncated",
                    truncated);
        }
        throw new IllegalArgumentException("cannot decode " + bytes.length
                + " bytes as a key-value change: unexpected data after byte " + in.position);
    }

    private static final class Encoder {
        private byte[] buffer;
        private int position = 1;

        Encoder(byte kind, SortedMap<String, String> pairs) {
            int capacity = 64;
            for (Map.Entry<String, String> pair : pairs.entrySet()) {
                capacity += pair.getKey().length() + pair.getValue().length() + 8;
            }
            buffer = new byte[capacity];
            buffer[0] = kind;
        }

        byte[] toByteArray() {
            return Arrays.copyOf(buffer, position);
        }

        void writePairs(SortedMap<String, String> pairs) {
            writeVarint(pairs.size());
            for (Map.Entry<String, String> pair : pairs.entrySet()) {
                writeString(pair.getKey());
                writeString(pair.getValue());
            }
        }

        void writeStrings(Collection<String> texts) {
            writeVarint(texts.size());
            texts.forEach(this::writeString);
        }

        void writeConditions(List<Condition> conditions) {
            writeVarint(conditions.size());
            for (Condition condition : conditions) {
                writeString(condition.key());
                writeVarint((condition.version().isPresent() ? HAS_VERSION : 0)
                        | (condition.value().isPresent() ? HAS_VALUE : 0));
                condition.version().ifPresent(this::writeVarint);
                condition.value().ifPresent(this::writeString);
            }
        }

        private void writeString(String text) {
            byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
            writeVarint(encoded.length);
            ensureCapacity(encoded.length);
            System.arraycopy(encoded, 0, buffer, position, encoded.length);
            position += encoded.length;
        }

        private void writeVarint(long number) {
            ensureCapacity(10);
            long remaining = number;
            while ((remaining & ~0x7FL) != 0) {
                buffer[position++] = (byte) (remaining | 0x80);
                remaining >>>= 7;
            }
            buffer[position++] = (byte) remaining;
        }

        private void ensureCapacity(int extraBytes) {
            if (buffer.length - position < extraBytes) {
                buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, position + extraBytes));
            }
        }
    }

    private static final class Decoder {
        private final byte[] bytes;
        private int position = 1;

        Decoder(byte[] bytes) {
            this.bytes = bytes;
        }

        SortedMap<String, String> readPairs() {
            TreeMap<String, String> pairs = new TreeMap<>();
            for (long remaining = readVarint(); remaining > 0; remaining--) {
                String key = readString();
                pairs.put(key, readString());
            }
            return pairs;
        }

        List<String> readStrings() {
            List<String> texts = new ArrayList<>();
            for (long remaining = readVarint(); remaining > 0; remaining--) {
                texts.add(readString());
            }
            return texts;
        }

        List<Condition> readConditions() {
            List<Condition> conditions = new ArrayList<>();
            for (long remaining = readVarint(); remaining > 0; remaining--) {
                String key = readString();
                long flags = readVarint();
                Optional<Long> version = (flags & HAS_VERSION) == 0 ? Optional.empty() : Optional.of(readVarint());
                Optional<String> value = (flags & HAS_VALUE) == 0 ? Optional.empty() : Optional.of(readString());
                conditions.add(new Condition(key, version, value));
            }
            return conditions;
        }

        private String readString() {
            long length = readVarint();
            if (length < 0 || length > bytes.length - position) {
                throw new IndexOutOfBoundsException("invalid string length " + length + " at offset " + position);
            }
            String text = new String(bytes, position, (int) length, StandardCharsets.UTF_8);
            position += (int) length;
            return text;
        }

        private long readVarint() {
            long number = 0;
            for (int shift = 0; shift < 64; shift += 7) {
                byte nextByte = bytes[position++];
                number |= (long) (nextByte & 0x7F) << shift;
                if (nextByte >= 0) {
                    break;
                }
            }
            return number;
        }
    }
}
