package io.quorate.app.soak;

import io.quorate.app.cluster.ClusterNode;
import io.quorate.demo.sandbox.SandboxServer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** The failure that a round injects. Some faults add a second failure during the recovery from the first. */
enum Fault {
    PRIMARY_KILLED(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            environment.kill(environment.primary());
        }
    },
    PRIMARY_HANGS(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            environment.hang(environment.primary());
        }
    },
    PRIMARY_PARTITIONED(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            environment.partition(environment.primary());
        }
    },
    PRIMARY_NETWORK_STALLS(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            environment.stall(environment.primary());
        }
    },
    /** The primary and its replication are healthy, but the nodes cannot reach the primary. */
    PRIMARY_UNREACHABLE_FROM_NODES(ExpectedOutcome.NO_FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            SoakEnvironment.link(environment.primary()).stallOnly("quorate");
        }
    },
    /** With lossless semi-sync, a failover is also correct. */
    PRIMARY_STALLS_BRIEFLY(ExpectedOutcome.NO_FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            long end = System.nanoTime()
                    + Duration.ofMillis(random.nextInt(3000, 5000)).toNanos();
            environment.hang(environment.primary());
            SoakEnvironment.sleep(Duration.ofNanos(end - System.nanoTime()));
            environment.primary().resume();
        }
    },
    REPLICA_KILLED(ExpectedOutcome.NO_FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            environment.kill(randomServer(environment.replicas(), random));
        }
    },
    REPLICA_HANGS(ExpectedOutcome.NO_FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            environment.hang(randomServer(environment.replicas(), random));
        }
    },
    LEADER_KILLED(ExpectedOutcome.NO_FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            leader(environment).kill();
        }
    },
    PRIMARY_AND_LEADER_KILLED(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            ClusterNode leader = leader(environment);
            environment.kill(environment.primary());
            leader.kill();
        }
    },
    PRIMARY_KILLED_WHILE_THE_LEADER_HANGS(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            leader(environment).pause();
            environment.kill(environment.primary());
        }
    },
    PRIMARY_AND_REPLICA_KILLED(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            SandboxServer replica = randomServer(environment.replicas(), random);
            environment.kill(environment.primary());
            environment.kill(replica);
        }
    },
    LEADER_KILLED_DURING_THE_RECOVERY(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            ClusterNode leader = leader(environment);
            environment.kill(environment.primary());
            sleepRandomly(random);
            leader.kill();
        }
    },
    REPLICA_KILLED_DURING_THE_RECOVERY(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            SandboxServer replica = randomServer(environment.replicas(), random);
            environment.kill(environment.primary());
            sleepRandomly(random);
            environment.kill(replica);
        }
    },
    REPLICA_HANGS_DURING_THE_RECOVERY(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            SandboxServer replica = randomServer(environment.replicas(), random);
            environment.kill(environment.primary());
            sleepRandomly(random);
            environment.hang(replica);
        }
    },
    /** The successor dies before most replicas are repointed to it, and before any node probes it as the primary. */
    SUCCESSOR_KILLED_AFTER_PROMOTION(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            environment.kill(environment.primary());
            environment.kill(awaitPromoted(environment));
        }
    },
    SUCCESSOR_HANGS_AFTER_PROMOTION(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            environment.kill(environment.primary());
            environment.hang(awaitPromoted(environment));
        }
    },
    /** The restart races with the failover, and either outcome is correct. */
    PRIMARY_RESTARTS_IMMEDIATELY(ExpectedOutcome.EITHER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            SandboxServer primary = environment.primary();
            environment.kill(primary);
            sleepRandomly(random);
            SoakEnvironment.link(primary).restore();
            primary.start();
        }
    },
    /**
     * The primary restarts without its last transactions, and must never accept a write again. Quorate either replaces
     * it, or diagnoses the loss and reports the cluster as not ready until the soak forces the failover.
     */
    PRIMARY_POWER_LOSS(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            LossyCrash.crashPrimary(environment, /* disablesRecoveries= */ false);
        }
    },
    /** The primary restarts without its last transactions, and is back before a failover can begin. */
    PRIMARY_POWER_LOSS_WITH_RECOVERIES_DISABLED(ExpectedOutcome.FAILOVER) {
        @Override
        void inject(SoakEnvironment environment, RandomGenerator random) {
            LossyCrash.crashPrimary(environment, /* disablesRecoveries= */ true);
        }
    };

    enum ExpectedOutcome {
        /** Another server becomes the primary. */
        FAILOVER,
        /** Every server keeps its role. */
        NO_FAILOVER,
        EITHER
    }

    /** About as long as a recovery takes on a busy machine. */
    private static final int MAX_PAUSE_MILLIS = 700;

    private final ExpectedOutcome expectedOutcome;

    Fault(ExpectedOutcome expectedOutcome) {
        this.expectedOutcome = expectedOutcome;
    }

    ExpectedOutcome expectedOutcome() {
        return expectedOutcome;
    }

    /** Whether another node must become the leader and act on its own observations. */
    boolean changesLeader() {
        return EnumSet.of(
                        PRIMARY_AND_LEADER_KILLED,
                        PRIMARY_KILLED_WHILE_THE_LEADER_HANGS,
                        LEADER_KILLED_DURING_THE_RECOVERY)
                .contains(this);
    }

    abstract void inject(SoakEnvironment environment, RandomGenerator random);

    private static ClusterNode leader(SoakEnvironment environment) {
        return environment.nodes().quorateCluster().leader();
    }

    private static SandboxServer randomServer(List<SandboxServer> servers, RandomGenerator random) {
        return servers.get(random.nextInt(servers.size()));
    }

    /** Returns the first replica that becomes writable. */
    private static SandboxServer awaitPromoted(SoakEnvironment environment) {
        environment
                .nodes()
                .quorateCluster()
                .await(
                        "a replica is promoted",
                        SoakEnvironment.TIMEOUT,
                        () -> writableReplica(environment).isPresent());
        return writableReplica(environment).orElseThrow();
    }

    private static Optional<SandboxServer> writableReplica(SoakEnvironment environment) {
        return environment.replicas().stream()
                .filter(replica -> replica.queryOne("SELECT @@GLOBAL.read_only").equals(Optional.of("0")))
                .findFirst();
    }

    private static void sleepRandomly(RandomGenerator random) {
        LockSupport.parkNanos(
                Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)).toNanos());
    }
}
