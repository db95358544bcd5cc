package io.quorate.consensus.journal;

import akka.actor.ActorSystem;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A process for the test to kill. It writes atomic groups of events for several persistence IDs, and prints
 * the persistence ID and its highest sequence number after each acknowledgement. All groups have the same size, so a
 * partially written group is detectable.
 */
final class CrashingWriter {

    static final int EVENTS_PER_WRITE = 7;

    private CrashingWriter() {}

    /** Arguments: the database file, the persistence ids. */
    public static void main(String[] args) {
        TestStore store = SqliteJournalTest.storeAt(Path.of(args[0]));
        ActorSystem system = ActorSystem.create("crash", ConfigFactory.load(store.config("")));
        JournalClient journal = new JournalClient(system);
        for (String id : List.of(args).subList(1, args.length)) {
            Thread thread = new Thread(() -> writeForever(journal, id), id);
            thread.start();
        }
    }

    private static void writeForever(JournalClient journal, String id) {
        long lastSequenceNr = journal.replay(id).highestSequenceNr();
        while (true) {
            long firstSequenceNr = lastSequenceNr + 1;
            var events = IntStream.range(0, EVENTS_PER_WRITE)
                    .mapToObj(i -> JournalClient.event(id, firstSequenceNr + i, id + " " + (firstSequenceNr + i)))
                    .toArray(akka.persistence.PersistentRepr[]::new);
            for (String reply : journal.write(List.of(JournalClient.atomicWrite(events)))) {
                if (!reply.startsWith("ok ")) {
                    throw new IllegalStateException(reply);
                }
            }
            lastSequenceNr += EVENTS_PER_WRITE;
            System.out.println(id + " " + lastSequenceNr);
        }
    }
}
