package io.quorate.statemachine;

import io.quorate.statemachine.KeyValueChange.Condition;
import io.quorate.statemachine.KeyValueChange.PutKeyValues;
import io.quorate.statemachine.KeyValueChange.WriteKeyValues;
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
            Out out = new Out(PUT, put.pairs());
            out.pairs(put.pairs());
            return out.bytes();
        }
        WriteKeyValues write = (WriteKeyValues) change;
        Out out = new Out(WRITE, write.puts());
        out.conditions(write.conditions());
        out.pairs(write.puts());
        out.texts(write.deletes());
        return out.bytes();
    }

    /**
     * Decodes a change.
     *
     * @throws IllegalArgumentException if the bytes are truncated or followed by extra bytes
     */
    static KeyValueChange decode(byte[] bytes) {
        In in = new In(bytes);
        try {
            KeyValueChange change = bytes[0] == PUT
                    ? new PutKeyValues(in.pairs())
                    : new WriteKeyValues(in.conditions(), in.pairs(), new TreeSet<>(in.texts()));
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

    private static final class Out {
        private byte[] buffer;
        private int position = 1;

        Out(byte kind, SortedMap<String, String> pairs) {
            int capacity = 64;
            for (Map.Entry<String, String> pair : pairs.entrySet()) {
                capacity += pair.getKey().length() + pair.getValue().length() + 8;
            }
            buffer = new byte[capacity];
            buffer[0] = kind;
        }

        byte[] bytes() {
            return Arrays.copyOf(buffer, position);
        }

        void pairs(SortedMap<String, String> pairs) {
            number(pairs.size());
            for (Map.Entry<String, String> pair : pairs.entrySet()) {
                text(pair.getKey());
                text(pair.getValue());
            }
        }

        void texts(Collection<String> texts) {
            number(texts.size());
            texts.forEach(this::text);
        }

        void conditions(List<Condition> conditions) {
            number(conditions.size());
            for (Condition condition : conditions) {
                text(condition.key());
                number((condition.version().isPresent() ? HAS_VERSION : 0)
                        | (condition.value().isPresent() ? HAS_VALUE : 0));
                condition.version().ifPresent(this::number);
                condition.value().ifPresent(this::text);
            }
        }

        private void text(String text) {
            byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
            number(encoded.length);
            ensureCapacity(encoded.length);
            System.arraycopy(encoded, 0, buffer, position, encoded.length);
            position += encoded.length;
        }

        private void number(long number) {
            ensureCapacity(10);
            long left = number;
            while ((left & ~0x7FL) != 0) {
                buffer[position++] = (byte) (left | 0x80);
                left >>>= 7;
            }
            buffer[position++] = (byte) left;
        }

        private void ensureCapacity(int extraBytes) {
            if (buffer.length - position < extraBytes) {
                buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, position + extraBytes));
            }
        }
    }

    private static final class In {
        private final byte[] bytes;
        private int position = 1;

        In(byte[] bytes) {
            this.bytes = bytes;
        }

        SortedMap<String, String> pairs() {
            TreeMap<String, String> pairs = new TreeMap<>();
            for (long left = number(); left > 0; left--) {
                String key = text();
                pairs.put(key, text());
            }
            return pairs;
        }

        List<String> texts() {
            List<String> texts = new ArrayList<>();
            for (long left = number(); left > 0; left--) {
                texts.add(text());
            }
            return texts;
        }

        List<Condition> conditions() {
            List<Condition> conditions = new ArrayList<>();
            for (long left = number(); left > 0; left--) {
                String key = text();
                long flags = number();
                Optional<Long> version = (flags & HAS_VERSION) == 0 ? Optional.empty() : Optional.of(number());
                Optional<String> value = (flags & HAS_VALUE) == 0 ? Optional.empty() : Optional.of(text());
                conditions.add(new Condition(key, version, value));
            }
            return conditions;
        }

        private String text() {
            long length = number();
            if (length < 0 || length > bytes.length - position) {
                throw new IndexOutOfBoundsException("invalid string length " + length + " at offset " + position);
            }
            String text = new String(bytes, position, (int) length, StandardCharsets.UTF_8);
            position += (int) length;
            return text;
        }

        private long number() {
            long number = 0;
            for (int shift = 0; shift < 64; shift += 7) {
                byte next = bytes[position++];
                number |= (long) (next & 0x7F) << shift;
                if (next >= 0) {
                    break;
                }
            }
            return number;
        }
    }
}
