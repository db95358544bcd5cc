package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.log.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A state machine that appends each command to a list of words, and returns the list's size. */
final class WordListStateMachine implements StateMachine<List<String>> {

    @Override
    public List<String> empty() {
        return List.of();
    }

    @Override
    public Applied<List<String>> apply(List<String> state, Bytes command, long index, long timestampMillis) {
        List<String> words = new ArrayList<>(state);
        words.add(text(command));
        return new Applied<>(List.copyOf(words), bytes("" + words.size()));
    }

    @Override
    public void snapshot(List<String> state, OutputStream out) throws IOException {
        out.write(String.join("\n", state).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public List<String> restore(InputStream snapshot) {
        return new BufferedReader(new InputStreamReader(snapshot, StandardCharsets.UTF_8))
                .lines()
                .toList();
    }

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.UTF_8);
    }
}
