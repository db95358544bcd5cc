package io.quorate.consensus.statemachine;

import java.util.ArrayList;
import java.util.List;
import org.pcollections.TreePSet;

/**
 * Finds the keys of the key-value store that hold a server's address. Other values are not indexed, so they cost
 * neither time nor memory. Immutable.
 */
final class AddressIndex {

    static final AddressIndex EMPTY = new AddressIndex(TreePSet.empty());

    /** A host name of 255 characters, a colon and a port. */
    private static final int MAX_ADDRESS_LENGTH = 261;

    private record Pair(String value, String key) implements Comparable<Pair> {

        @Override
        public int compareTo(Pair other) {
            int valueOrder = value.compareTo(other.value);
            return valueOrder != 0 ? valueOrder : key.compareTo(other.key);
        }
    }

    private final TreePSet<Pair> pairs;

    private AddressIndex(TreePSet<Pair> pairs) {
        this.pairs = pairs;
    }

    /** Whether the value is indexed, because it may have the form {@code host:port}. */
    static boolean covers(String value) {
        return value.length() <= MAX_ADDRESS_LENGTH
                && value.indexOf(':') > 0
                && Character.isDigit(value.charAt(value.length() - 1));
    }

    AddressIndex plus(String key, String value) {
        return covers(value) ? new AddressIndex(pairs.plus(new Pair(value, key))) : this;
    }

    AddressIndex minus(String key, String value) {
        return covers(value) ? new AddressIndex(pairs.minus(new Pair(value, key))) : this;
    }

    /** The keys with this prefix that hold the address, in order. */
    List<String> find(String prefix, String address) {
        List<String> keys = new ArrayList<>();
        Pair pair = pairs.ceiling(new Pair(address, prefix));
        while (pair != null && pair.value().equals(address) && pair.key().startsWith(prefix)) {
            keys.add(pair.key());
            pair = pairs.higher(pair);
        }
        return keys;
    }
}
