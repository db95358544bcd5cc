package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

class StatusTableTest {

    @Test
    void showsOneRowPerMemberWithDashesForUnknownValues() throws JsonProcessingException {
        String table = StatusTable.of(new ObjectMapper().readTree("""
                {"group": "g", "self": "n1", "role": "Follower", "healthy": true, "term": 3, "leader": "n2",
                 "log": {"lastIndex": 6, "appliedIndex": 6, "snapshotIndex": 0},
                 "members": [
                  {"id": "n1", "address": "h1:1", "httpUri": "http://h1:3000", "leads": false, "voter": true,
                   "admitted": true, "active": true, "lastContactMillis": 40, "priority": 0, "behind": 0,
                   "version": "1.0", "labels": {"address": "h1:1", "dataCenter": "ams", "version": "1.0"}},
                  {"id": "n3", "address": "h3:1", "httpUri": null, "leads": false, "voter": true,
                   "admitted": true, "active": false, "lastContactMillis": 90000, "priority": 0, "behind": null,
                   "version": null, "labels": {}}]}
                """));
        assertThat(table.lines())
                .containsExactly(
                        "Raft cluster g, term 3, leader n2",
                        "queried node n1: follower, applied 6 of 6, snapshot at 0",
                        "",
                        "NODE  ADDRESS  HTTP            ROLE   STATE   LAST_CONTACT  BEHIND  PRIORITY  VERSION  LABELS",
                        "n1    h1:1     http://h1:3000  voter  active  0.0 s         0       0         1.0      dataCenter=ams",
                        "n3    h3:1     -               voter  silent  90.0 s        -       0         -        -");
    }

    @Test
    void showsTheRequiredQuorumWhenThereIsNoLeader() throws JsonProcessingException {
        String table = StatusTable.of(new ObjectMapper().readTree("""
                {"group": "g", "self": "n1", "role": "Follower", "healthy": false, "term": 3, "leader": null, "log": {},
                 "members": [{"id": "n1", "voter": true}, {"id": "n2", "voter": true}, {"id": "n3", "voter": true}]}
                """));
        assertThat(table).contains("no leader: 2 of 3 voters", "raft recover");
    }

    @Test
    void listsTheFailedChecksOfEveryMember() throws JsonProcessingException {
        String table = StatusTable.of(new ObjectMapper().readTree("""
                {"self": "n1", "leader": "n1", "survivableFailures": 0,
                 "problems": [{"code": "probes_late", "message": "late"}],
                 "members": [{"id": "n1", "problems": [{"code": "probes_late", "message": "late"}]},
                             {"id": "n2", "problems": [{"code": "log_stalled", "message": "a\\nb"}]},
                             {"id": "n3", "problems": null}]}
                """));
        assertThat(table.lines().filter(line -> line.contains(" fails ")))
                .containsExactly("node n1 fails probes_late: late", "node n2 fails log_stalled: a\\nb");
        assertThat(table.strip()).endsWith("can tolerate: 0");
    }
}
