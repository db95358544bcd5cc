package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.session.Sessions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The replicated state: registers by key, and the results of recent requests for deduplication. */
final class RegisterStore {

    static final String DONE = "ok";
    static final String VALUE_MISMATCH = "other";

    /** Keeps requests for longer than a {@link SimulatedClient} retries them. */
    private static final Sessions EMPTY_SESSIONS = Sessions.withLimits(240, Duration.ofHours(1));

    private final Map<String, String> registers = new TreeMap<>();
    private Sessions sessions = EMPTY_SESSIONS;

    /** An incremental checksum, which is equal for equal states. */
    private long checksum;

    /** The client's result, and whether the command was executed rather than deduplicated. */
    record ApplyResult(String answer, boolean isFirstApplication) {}

    Optional<String> value(String key) {
        return Optional.ofNullable(registers.get(key));
    }

    long hash() {
        return checksum * 31 + sessions.size();
    }

    ApplyResult apply(Entry entry, Entry.Command command, boolean deduplicates) {
        Optional<Bytes> previousResult = command.request().flatMap(sessions::result);
        if (previousResult.isPresent() && deduplicates) {
            return new ApplyResult(text(previousResult.get().unsafeArray()), false);
        }
        String answer = execute(RegisterCommand.decode(command.data()));
        command.request().ifPresent(request -> remember(request, answer, entry.stampMillis()));
        return new ApplyResult(answer, true);
    }

    private void remember(RequestId request, String answer, long timestampMillis) {
        sessions = sessions.withResult(request, bytes(answer), timestampMillis);
        checksum += hashPair(request.text(), answer);
    }

    private String execute(RegisterCommand command) {
        switch (command.kind()) {
            case WRITE -> set(command.key(), command.value());
            case DELETE -> set(command.key(), Optional.empty());
            case CAS -> {
                if (!value(command.key()).equals(command.expected())) {
                    return VALUE_MISMATCH;
                }
                set(command.key(), command.value());
            }
            case READ -> throw new IllegalArgumentException("a read must not be written to the Raft log");
        }
        return DONE;
    }

    private void set(String key, Optional<String> value) {
        String previousValue = value.isPresent() ? registers.put(key, value.get()) : registers.remove(key);
        if (previousValue != null) {
            checksum -= hashPair(key, previousValue);
        }
        value.ifPresent(text -> checksum += hashPair(key, text));
    }

    private static long hashPair(String key, String value) {
        long mixed = (key.hashCode() * 31L + value.hashCode()) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    /** The format is the checksum, one line per register, an empty line, and the encoded sessions. */
    Bytes snapshot() {
        StringBuilder text = new StringBuilder().append(checksum).append('\n');
        registers.forEach(
                (key, value) -> text.append(key).append('=').append(value).append('\n'));
        byte[] registerBytes = bytes(text.append('\n').toString()).unsafeArray();
        byte[] sessionBytes = sessions.encode().unsafeArray();
        byte[] snapshotBytes = Arrays.copyOf(registerBytes, registerBytes.length + sessionBytes.length);
        System.arraycopy(sessionBytes, 0, snapshotBytes, registerBytes.length, sessionBytes.length);
        return Bytes.wrap(snapshotBytes);
    }

    static RegisterStore restore(Bytes snapshot) {
        byte[] snapshotBytes = snapshot.unsafeArray();
        int registersEnd = 1;
        while (snapshotBytes[registersEnd - 1] != '\n' || snapshotBytes[registersEnd] != '\n') {
            registersEnd++;
        }
        RegisterStore store = new RegisterStore();
        String[] lines = text(Arrays.copyOf(snapshotBytes, registersEnd)).split("\n", -1);
        for (int i = 1; i < lines.length; i++) {
            int separatorIndex = lines[i].indexOf('=');
            if (separatorIndex > 0) {
                store.registers.put(lines[i].substring(0, separatorIndex), lines[i].substring(separatorIndex + 1));
            }
        }
        store.checksum = Long.parseLong(lines[0]);
        store.sessions = EMPTY_SESSIONS.decodeWithSameLimits(
                Bytes.wrap(Arrays.copyOfRange(snapshotBytes, registersEnd + 1, snapshotBytes.length)));
        return store;
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
