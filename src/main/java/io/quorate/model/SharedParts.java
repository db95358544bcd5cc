package io.quorate.model;

import java.util.List;

/**
 * Replaces the unchanged parts of a probe result with the objects of the server's previous result. A young collection
 * copies the new objects of every server's last result, so in a large fleet their number decides the length of the pause.
 */
public final class SharedParts {
    private SharedParts() {}

    /** Returns an observation that equals {@code latest}. */
    public static Observation of(Observation latest, Observation previous) {
        return latest.instance().isPresent() && previous.instance().isPresent()
                ? latest.withKey(shared(latest.key(), previous.key()))
                        .withInstance(
                                of(latest.instance().get(), previous.instance().get()))
                : latest;
    }

    private static Instance of(Instance latest, Instance previous) {
        return new Instance(
                shared(latest.key(), previous.key()),
                shared(latest.alias(), previous.alias()),
                latest.serverId(),
                shared(latest.serverUuid(), previous.serverUuid()),
                shared(latest.version(), previous.version()),
                latest.uptime(),
                latest.isReadOnly(),
                latest.isSuperReadOnly(),
                of(latest.binaryLog(), previous.binaryLog()),
                of(latest.gtid(), previous.gtid()),
                of(latest.channels(), previous.channels()),
                shared(latest.lag(), previous.lag()),
                shared(latest.semiSync(), previous.semiSync()),
                shared(latest.group(), previous.group()),
                shared(latest.replicas(), previous.replicas()),
                shared(latest.location(), previous.location()),
                shared(latest.promotionRule(), previous.promotionRule()),
                shared(latest.clusterAlias(), previous.clusterAlias()),
                shared(latest.clusterDomain(), previous.clusterDomain()),
                latest.usesPseudoGtid(),
                latest.replicationCredentialsAvailable(),
                shared(latest.impairments(), previous.impairments()),
                shared(latest.events(), previous.events()),
                shared(latest.settings(), previous.settings()));
    }

    private static List<ReplicationChannel> of(List<ReplicationChannel> latest, List<ReplicationChannel> previous) {
        if (latest.equals(previous)) {
            return previous;
        }
        return latest.size() == 1 && previous.size() == 1 ? List.of(of(latest.get(0), previous.get(0))) : latest;
    }

    private static ReplicationChannel of(ReplicationChannel latest, ReplicationChannel previous) {
        return new ReplicationChannel(
                shared(latest.name(), previous.name()),
                shared(latest.source(), previous.source()),
                shared(latest.sourceUuid(), previous.sourceUuid()),
                shared(latest.user(), previous.user()),
                latest.ioThread(),
                latest.sqlThread(),
                shared(latest.ioError(), previous.ioError()),
                shared(latest.sqlError(), previous.sqlError()),
                of(latest.readCoordinates(), previous.readCoordinates()),
                of(latest.executedCoordinates(), previous.executedCoordinates()),
                of(latest.relayCoordinates(), previous.relayCoordinates()),
                latest.retrievedGtids(),
                latest.gtidMode(),
                shared(latest.lag(), previous.lag()),
                shared(latest.configuredDelay(), previous.configuredDelay()),
                latest.isFiltered(),
                shared(latest.security(), previous.security()),
                shared(latest.ioState(), previous.ioState()),
                shared(latest.sqlState(), previous.sqlState()));
    }

    private static BinaryLog of(BinaryLog latest, BinaryLog previous) {
        return latest.equals(previous)
                ? previous
                : new BinaryLog(
                        latest.isEnabled(),
                        latest.logsReplicaUpdates(),
                        shared(latest.format(), previous.format()),
                        shared(latest.rowImage(), previous.rowImage()),
                        of(latest.coordinates(), previous.coordinates()),
                        shared(latest.filter(), previous.filter()),
                        latest.readers().equals(previous.readers()) ? previous.readers() : latest.readers());
    }

    private static GtidState of(GtidState latest, GtidState previous) {
        return latest.equals(previous)
                ? previous
                : new GtidState(
                        shared(latest.mode(), previous.mode()),
                        latest.executed(),
                        shared(latest.purged(), previous.purged()),
                        latest.errant(),
                        shared(latest.binlogStart(), previous.binlogStart()),
                        latest.binlogState());
    }

    private static BinlogCoordinates of(BinlogCoordinates latest, BinlogCoordinates previous) {
        return latest.equals(previous)
                ? previous
                : new BinlogCoordinates(shared(latest.file(), previous.file()), latest.position(), latest.kind());
    }

    private static <T> T shared(T latest, T previous) {
        return latest.equals(previous) ? previous : latest;
    }
}
