CREATE TABLE database_instance (hostname VARCHAR(128), port INT, cluster_name VARCHAR(128), suggested_cluster_alias VARCHAR(128));
INSERT INTO database_instance VALUES ({1}, '{cluster}', 'shop'), ({2}, '{cluster}', 'shop'), ({3}, '{cluster}', 'shop');
CREATE TABLE cluster_alias (cluster_name VARCHAR(128), alias VARCHAR(128));
INSERT INTO cluster_alias VALUES ('{cluster}', 'shop'), ('forgotten:3306', 'old');
CREATE TABLE cluster_alias_override (cluster_name VARCHAR(128), alias VARCHAR(128));
CREATE TABLE global_recovery_disable (disable_recovery TINYINT);
INSERT INTO global_recovery_disable VALUES (1);
CREATE TABLE database_instance_downtime (hostname VARCHAR(128), port INT, downtime_active TINYINT,
    begin_timestamp TIMESTAMP NULL, end_timestamp TIMESTAMP NULL, owner TEXT, reason TEXT);
INSERT INTO database_instance_downtime VALUES ({1}, 1, {past}, {future}, 'dba', 'disk'), ({2}, 1, {past}, {past}, 'dba', 'over');
CREATE TABLE database_instance_maintenance (hostname VARCHAR(128), port INT, maintenance_active TINYINT, explicitly_bounded TINYINT,
    begin_timestamp TIMESTAMP NULL, end_timestamp TIMESTAMP NULL, owner TEXT, reason TEXT);
INSERT INTO database_instance_maintenance VALUES
    ({3}, 1, 1, {past}, {future}, 'dba', 'upgrade'), ({2}, 1, 0, {past}, {future}, 'orc', 'move up');
CREATE TABLE candidate_database_instance (hostname VARCHAR(128), port INT, promotion_rule TEXT, last_suggested TIMESTAMP NULL);
INSERT INTO candidate_database_instance VALUES ({2}, 'must_not', {past}), ({3}, 'prefer', '2020-01-01 00:00:00');
CREATE TABLE database_instance_tags (hostname VARCHAR(128), port INT, tag_name TEXT, tag_value TEXT);
INSERT INTO database_instance_tags VALUES ({3}, 'role', 'backup=daily');
CREATE TABLE database_instance_pool (hostname VARCHAR(128), port INT, pool TEXT, registered_at TIMESTAMP NULL);
INSERT INTO database_instance_pool VALUES ({2}, 'readers', {past}), ({3}, 'readers', {past});
CREATE TABLE hostname_unresolve (hostname VARCHAR(128), unresolved_hostname TEXT);
INSERT INTO hostname_unresolve VALUES ('db1', 'vip1');
CREATE TABLE topology_recovery (recovery_id INT, uid VARCHAR(128), hostname VARCHAR(128), port INT, analysis TEXT,
    cluster_name TEXT, cluster_alias TEXT, processing_node_hostname TEXT, in_active_period TINYINT,
    start_active_period TIMESTAMP NULL, end_recovery TIMESTAMP NULL, is_successful TINYINT, successor_hostname TEXT,
    successor_port INT, slave_hosts TEXT, lost_slaves TEXT, all_errors TEXT, acknowledged TINYINT, acknowledged_by TEXT,
    acknowledge_comment TEXT, acknowledged_at TIMESTAMP NULL);
INSERT INTO topology_recovery VALUES
    (1, 'first', {1}, 'DeadMaster', '{cluster}', 'shop', 'orc1', 0, {past}, {past}, 1, {3}, '', '', '', 1, 'dba', 'seen', {past}),
    (2, 'second', {3}, 'DeadMaster', 'former:3306', 'shop', 'orc1', 1, {past}, {past}, 1, {1}, '', 'lost:3306', '', 0, '', '', NULL);
CREATE TABLE topology_recovery_steps (recovery_step_id INT, recovery_uid VARCHAR(128), audit_at TIMESTAMP NULL, message TEXT);
INSERT INTO topology_recovery_steps VALUES (1, 'second', {past}, 'db2:3306 status: FENCE');
