package io.quorate.cli;

import io.quorate.client.ScriptedNode.Reply;
import io.quorate.client.ScriptedNode.Request;
import java.util.List;

/** Canned responses of a node with three servers and two clusters. */
final class SampleNode {

    private static final String DB1 = server("db1", "{\"Hostname\":\"\",\"Port\":0}", -1, "", "dc1");
    private static final String DB2 = server("db2", key("db1"), 1, "", "dc1");
    private static final String DB3 = server("db3", key("db1"), 0, "no route to host", "dc2");
    private static final String SERVERS = "[" + DB1 + "," + DB2 + "," + DB3 + "]";
    private static final String KEYS = "[" + key("db2") + "," + key("db3") + "]";
    private static final String CLUSTERS =
            "[{\"ClusterName\":\"db1:3306\",\"ClusterAlias\":\"shop\",\"CountInstances\":3},"
                    + "{\"ClusterName\":\"pay1:3306\",\"ClusterAlias\":\"pay1:3306\",\"CountInstances\":2}]";
    private static final String TOPOLOGY = "\"db1:3306   [0s,ok]\\n+ db2:3306 [1s,ok]\"";
    private static final String CLUSTER_DETAILS = "{\"ClusterName\":\"db1:3306\",\"ClusterAlias\":\"shop\"}";
    private static final String DIAGNOSES =
            "[{\"AnalyzedInstanceKey\":" + key("db1") + ",\"ClusterDetails\":" + CLUSTER_DETAILS
                    + ",\"Analysis\":\"DeadMaster\",\"StructureAnalysis\":null,\"Description\":\"The primary is unreachable\"},"
                    + "{\"AnalyzedInstanceKey\":" + key("db2") + ",\"ClusterDetails\":" + CLUSTER_DETAILS
                    + ",\"Analysis\":\"NoProblem\",\"StructureAnalysis\":[\"NoLoggingReplicasStructureWarning\"]}]";

    private SampleNode() {}

    static String key(String host) {
        return "{\"Hostname\":\"" + host + "\",\"Port\":3306}";
    }

    private static String server(String host, String source, int threadState, String error, String dataCenter) {
        return "{\"Key\":" + key(host)
                + ",\"ServerUUID\":\"u\",\"Version\":\"8.0.31\",\"ReadOnly\":false,\"MasterKey\":"
                + source + ",\"ReplicationSQLThreadState\":" + threadState + ",\"ReplicationIOThreadState\":"
                + threadState
                + ",\"ReplicationSQLThreadRuning\":" + (threadState == 1)
                + ",\"ReplicationIOThreadRuning\":" + (threadState == 1)
                + ",\"LastSQLError\":\"\",\"LastIOError\":\"" + error
                + "\",\"GtidErrant\":\"uuid:1-2\",\"DataCenter\":\""
                + dataCenter
                + "\",\"ClusterName\":\"db1:3306\",\"SuggestedClusterAlias\":\"shop\",\"IsDowntimed\":false,"
                + "\"ReplicationLagSeconds\":{\"Int64\":3,\"Valid\":true},\"Problems\":[\"not_replicating\"]}";
    }

    static Reply answer(Request request) {
        String path = request.uri().contains("?")
                ? request.uri().substring(0, request.uri().indexOf('?'))
                : request.uri();
        List<String> pathSegments = List.of(path.split("/"));
        return switch (pathSegments.get(0)) {
            case "clusters" -> Reply.json("[\"db1:3306\",\"pay1:3306\"]");
            case "clusters-info" -> Reply.json(CLUSTERS);
            case "cluster-info" -> Reply.json(CLUSTER_DETAILS);
            case "search",
                    "all-instances",
                    "instance-replicas",
                    "cluster",
                    "cluster-osc-replicas",
                    "masters",
                    "downtimed" -> Reply.json(SERVERS);
            case "instance" -> Reply.json(serverJson(pathSegments.get(1)));
            case "master" -> Reply.json(DB1);
            case "topology", "topology-tabulated", "topology-tags" -> Reply.ok(TOPOLOGY);
            case "replication-analysis" -> Reply.ok(DIAGNOSES);
            case "tags" -> Reply.json("[\"a=\",\"role=backup\"]");
            case "tag-value" -> Reply.json("\"backup\"");
            case "tagged" -> Reply.json(KEYS);
            case "raft-leader" -> Reply.json("\"10.0.0.1:10008\"");
            case "raft-health" -> Reply.json("\"healthy\"");
            case "refused" -> Reply.error(500, "can't   do that", "null");
            default -> answerTopologyOrMetadataRequest(pathSegments);
        };
    }

    private static String serverJson(String host) {
        return switch (host) {
            case "db1" -> DB1;
            case "db3" -> DB3;
            default -> DB2;
        };
    }

    private static Reply answerTopologyOrMetadataRequest(List<String> pathSegments) {
        return switch (pathSegments.get(0)) {
            case "relocate-replicas", "move-up-replicas", "repoint-replicas", "heuristic-cluster-pool-instances" ->
                Reply.ok(SERVERS);
            case "move-replicas-gtid", "match-up-replicas" -> Reply.ok(key("db3"));
            case "untag", "untag-all" -> Reply.ok(KEYS);
            case "forget", "forget-cluster", "async-discover" -> Reply.ok("null");
            case "snapshot-topologies" -> Reply.ok("\"Took 3ms\"");
            case "delay-replication" -> Reply.ok(pathSegments.get(3));
            case "restart-replica-statements" -> Reply.ok("[\"stop slave\",\"change  x\"]");
            case "locate-gtid-errant" -> Reply.ok("[\"bin.000001\",\"bin.000002\"]");
            case "last-pseudo-gtid" -> Reply.ok("\"drop view if exists `meta`.`_pseudo  gtid`\"");
            case "submit-pool-instances", "raft-yield-hint" -> Reply.ok("\"" + pathSegments.get(1) + "\"");
            case "submit-masters-to-kv-stores" ->
                Reply.ok("[{\"Key\":\"mysql/master/shop\",\"Value\":\"db1:3306\"},"
                        + "{\"Key\":\"mysql/master/shop/port\",\"Value\":\"3306\"}]");
            default -> answerOtherRequest(pathSegments);
        };
    }

    private static Reply answerOtherRequest(List<String> pathSegments) {
        return switch (pathSegments.get(0)) {
            case "can-replicate-from", "can-replicate-from-gtid" ->
                Reply.json("{\"Code\":\"OK\",\"Message\":\""
                        + pathSegments.get(1).equals("db2") + "\",\"Details\":" + key(pathSegments.get(3)) + "}");
            case "recover" ->
                pathSegments.get(1).equals("pay1")
                        ? Reply.error(500, "Recovery not attempted", key("pay1"))
                        : Reply.ok(key("db2"));
            case "begin-maintenance" ->
                pathSegments.get(1).equals("db9") ? Reply.error(500, "db9:3306 is locked", "0") : Reply.ok(key("db2"));
            case "graceful-master-takeover",
                    "graceful-master-takeover-auto",
                    "force-master-failover",
                    "force-master-takeover" -> Reply.ok("{\"SuccessorKey\":" + key("db2") + "}");
            case "ack-recovery" -> Reply.ok("Acknowledged 2 recoveries", "\"db1:3306\"");
            case "ack-all-recoveries" -> Reply.ok("Acknowledged 2 recoveries", "\"seen\"");
            case "cluster-pool-instances" ->
                Reply.json("[{\"ClusterName\":\"db1:3306\",\"ClusterAlias\":\"shop\",\"Pool\":\"readers\","
                        + "\"Hostname\":\"db2\",\"Port\":3306}]");
            case "get-candidate-replica", "master-pos-wait" -> Reply.ok("{\"Hostname\":\"db2\",\"Port\":3306}");
            case "instance-status" -> Reply.ok("\"[0s,ok,8.0.31,ro,ROW,>>,GTID]\"");
            case "hostname-unresolve-names" ->
                Reply.ok("[{\"Hostname\":\"db2\",\"Port\":3306,\"UnresolvedHostname\":\"db2.internal\"}]");
            case "set-heuristic-domain-instance", "heuristic-domain-instance" ->
                Reply.ok("{\"Hostname\":\"db1\",\"Port\":3306}");
            case "generate-access-token" -> Reply.ok("\"ab12\"");
            case "disable-global-recoveries" -> Reply.ok("\"disabled\"");
            case "enable-global-recoveries", "check-global-recoveries" -> Reply.ok("\"enabled\"");
            case "status", "health" ->
                Reply.ok(
                        "{\"Hostname\":\"node1\",\"IsRaftLeader\":true,\"RaftLeaderURI\":\"\",\"AvailableNodes\":null}");
            default -> Reply.ok(DB2);
        };
    }
}
