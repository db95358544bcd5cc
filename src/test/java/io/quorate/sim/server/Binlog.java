package io.quorate.sim.server;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinlogEvent;
import io.quorate.model.BinlogCoordinates;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A server's binary log. Entries keep their index when older files are purged. */
final class Binlog {

    private static final int HEADER_BYTES = 200;
    private static final int TRANSACTION_BYTES = 300;

    /** @param previousGtids the GTIDs that had been logged when the file was created
     * @param marksStart whether the server created the file when it started */
    record File(String name, int firstIndex, Gtids previousGtids, boolean marksStart) {}

    /** @param isReplicated whether the SQL thread wrote the entry */
    record Entry(Transaction transaction, BinlogCoordinates endCoordinates, boolean isReplicated) {}

    private final Flavor flavor;
    private final List<File> files = new ArrayList<>();
    private final List<Entry> entries = new ArrayList<>();
    /** Includes purged transactions, and those that wait for a semi-sync acknowledgement. */
    final Gtids loggedGtids;

    private final Set<String> filesWithStop = new HashSet<>();
    private int lastFileNumber;

    Binlog(Flavor flavor) {
        this.flavor = flavor;
        loggedGtids = new Gtids(flavor);
        rotateAtStart();
    }

    void append(Transaction transaction, boolean isReplicated) {
        entries.add(new Entry(transaction, coordinates(currentFile(), entries.size() + 1), isReplicated));
        loggedGtids.add(transaction.id());
    }

    void rotate() {
        addFile(/* marksStart= */ false);
    }

    void appendStop() {
        filesWithStop.add(currentFile().name());
    }

    boolean endsWithStop(String file) {
        return filesWithStop.contains(file);
    }

    void rotateAtStart() {
        addFile(/* marksStart= */ true);
    }

    private void addFile(boolean marksStart) {
        String number = Integer.toString(1_000_000 + ++lastFileNumber).substring(1);
        files.add(new File("binlog." + number, entries.size(), loggedGtids.copy(), marksStart));
    }

    /** Removes the last entry of the current file, if any. Earlier files were synced and cannot lose entries. */
    Optional<Entry> removeLast() {
        if (entries.size() == currentFile().firstIndex()) {
            return Optional.empty();
        }
        Entry last = entries.remove(entries.size() - 1);
        loggedGtids.remove(last.transaction().id());
        return Optional.of(last);
    }

    /** Deletes the files before the given file, except those with an entry at or after {@code firstNeededIndex}. */
    void purgeTo(File file, int firstNeededIndex) {
        while (!files.get(0).name().equals(file.name()) && files.get(1).firstIndex() <= firstNeededIndex) {
            files.remove(0);
        }
    }

    void reset(int firstFileNumber) {
        files.clear();
        filesWithStop.clear();
        entries.clear();
        loggedGtids.clear();
        lastFileNumber = firstFileNumber - 1;
        rotate();
    }

    /** Records transactions that are in no file, as {@code SET gtid_purged} does. */
    void addPurged(Gtids purgedGtids) {
        loggedGtids.addAll(purgedGtids);
        files.forEach(file -> file.previousGtids().addAll(purgedGtids));
    }

    Gtids purgedGtids() {
        return files.get(0).previousGtids();
    }

    /** The index of the oldest entry that is not purged. */
    int firstIndex() {
        return files.get(0).firstIndex();
    }

    int size() {
        return entries.size();
    }

    Entry get(int index) {
        return entries.get(index);
    }

    /** The GTID of the entry before this index, even if that entry was purged; null if there is no such entry. */
    @Nullable
    TransactionId idBefore(int index) {
        return index == 0 ? null : entries.get(index - 1).transaction().id();
    }

    File currentFile() {
        return files.get(files.size() - 1);
    }

    List<File> filesBeforeCurrent(int limit) {
        return files.subList(Math.max(0, files.size() - 1 - limit), files.size() - 1);
    }

    Optional<File> file(String name) {
        return files.stream().filter(file -> file.name().equals(name)).findFirst();
    }

    BinlogCoordinates endCoordinates() {
        return coordinates(currentFile(), entries.size());
    }

    List<BinaryLogFile> listFiles() {
        return files.stream()
                .map(file -> new BinaryLogFile(
                        file.name(), coordinates(file, endIndex(file)).position()))
                .toList();
    }

    /** The index of the entry that starts at these coordinates; empty if they are not in the log. */
    Optional<Integer> indexAt(BinlogCoordinates coordinates) {
        if (coordinates.isEmpty()) {
            return Optional.of(firstIndex());
        }
        int offset = (int) Math.max(0, coordinates.position() - HEADER_BYTES) / TRANSACTION_BYTES;
        return file(coordinates.file())
                .filter(file -> file.firstIndex() + offset <= endIndex(file))
                .map(file -> file.firstIndex() + offset);
    }

    /** One event for each transaction, up to the end of the file; empty if the coordinates are not in the log. */
    Optional<List<BinlogEvent>> gtidEvents(BinlogCoordinates from, int limit) {
        return file(from.file())
                .flatMap(file -> indexAt(from)
                        .map(first -> IntStream.range(first, endIndex(file))
                                .limit(limit)
                                .mapToObj(index -> gtidEvent(file, index))
                                .toList()));
    }

    private BinlogEvent gtidEvent(File file, int index) {
        Entry entry = entries.get(index);
        TransactionId id = entry.transaction().id();
        String text = flavor == Flavor.MYSQL
                ? "SET @@SESSION.GTID_NEXT= '" + id.toMySql() + "'"
                : "BEGIN GTID " + id.toMariaDb();
        return new BinlogEvent(
                coordinates(file, index),
                "Gtid",
                id.serverId(),
                entry.endCoordinates().position(),
                text);
    }

    private int endIndex(File file) {
        int nextFileIndex = files.indexOf(file) + 1;
        return nextFileIndex == files.size()
                ? entries.size()
                : files.get(nextFileIndex).firstIndex();
    }

    private static BinlogCoordinates coordinates(File file, int index) {
        return BinlogCoordinates.binary(
                file.name(), HEADER_BYTES + (long) TRANSACTION_BYTES * (index - file.firstIndex()));
    }
}
