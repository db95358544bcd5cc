package io.quorate.consensus.raft.sim;

import io.quorate.mutation.Patch;

/** A deliberate bug that the simulation must detect. */
sealed interface Mutant {

    /** A short description of the bug. */
    String bug();

    /** A bug in the shell, which is the I/O code that connects the core to the disk and the network. */
    record Shell(String bug, BugInjector tampering) implements Mutant {}

    /**
     * A bug in the core, made by replacing one piece of text in a copy of a source file.
     *
     * @param file relative to {@code io/quorate/consensus/raft/core}, without the extension
     * @param originalText must occur exactly once
     */
    record Core(String bug, String file, String originalText, String replacement) implements Mutant {
        Patch patch() {
            return new Patch("consensus/raft/core/" + file, originalText, replacement);
        }
    }
}
