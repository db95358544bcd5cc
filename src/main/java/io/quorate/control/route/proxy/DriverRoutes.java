package io.quorate.control.route.proxy;

import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.Announcement;
import java.util.List;
import java.util.Optional;

/** The routes that the applications' JDBC drivers follow. Thread-safe; no method blocks. */
public interface DriverRoutes {

    /** For a node that monitors no servers. */
    DriverRoutes NONE = new DriverRoutes() {
        @Override
        public Optional<Announcement> current(String alias) {
            return Optional.empty();
        }

        @Override
        public Subscription subscribe(String alias, Driver driver) {
            driver.disconnect();
            return new Subscription() {
                @Override
                public void reportIdle(long sequence, List<InstanceKey> servers) {}

                @Override
                public void close() {}
            };
        }
    };

    /** One application process. Its methods are called in order, and must not block. */
    interface Driver {
        void announce(Announcement announcement);

        /** Ends the stream, so that the driver looks for the leader again. */
        void disconnect();
    }

    interface Subscription extends AutoCloseable {
        /** Records that the driver follows the announcement, and has no forbidden work left on the servers. */
        void reportIdle(long sequence, List<InstanceKey> servers);

        @Override
        void close();
    }

    /** Empty if no cluster has exactly this alias. */
    Optional<Announcement> current(String alias);

    /** Announces the current route and each change. Disconnects the driver once this node is not the leader. */
    Subscription subscribe(String alias, Driver driver);
}
