CREATE TABLE ham_database_instance (hostname VARCHAR(128), port INT, cluster_name VARCHAR(128), cluster_alias VARCHAR(128), db_type TEXT);
INSERT INTO ham_database_instance VALUES ({1}, '{cluster}', 'shop', 'mysql'), ({2}, '{cluster}', 'shop', 'mysql'), ({3}, '{cluster}', 'shop', 'mysql');
CREATE TABLE ham_cluster_alias (cluster_name VARCHAR(128), alias VARCHAR(128));
INSERT INTO ham_cluster_alias VALUES ('{cluster}', 'shop'), ('forgotten:3306', 'old');
CREATE TABLE ham_cluster_alias_override (cluster_name VARCHAR(128), alias VARCHAR(128));
CREATE TABLE ham_global_recovery_disable (disable_recovery TINYINT);
INSERT INTO ham_global_recovery_disable VALUES (1);
CREATE TABLE ham_database_instance_downtime (hostname VARCHAR(128), port INT, downtime_active TINYINT,
    begin_timestamp TIMESTAMP NULL, end_timestamp TIMESTAMP NULL, owner TEXT, reason TEXT);
INSERT INTO ham_database_instance_downtime VALUES ({1}, 1, {past}, {future}, 'dba', 'disk'), ({2}, 1, {past}, {past}, 'dba', 'over');
CREATE TABLE ham_database_instance_maintenance (hostname VARCHAR(128), port INT, maintenance_active TINYINT, explicitly_bounded TINYINT,
    begin_timestamp TIMESTAMP NULL, end_timestamp TIMESTAMP NULL, owner TEXT, reason TEXT);
INSERT INTO ham_database_instance_maintenance VALUES
    ({3}, 1, 1, {past}, {future}, 'dba', 'upgrade'), ({2}, 1, 0, {past}, {future}, 'orc', 'move up');
CREATE TABLE ham_database_instance_candidate (hostname VARCHAR(128), port INT, promotion_rule TEXT, last_suggested_timestamp TIMESTAMP NULL);
INSERT INTO ham_database_instance_candidate VALUES ({2}, 'must_not', {past}), ({3}, 'prefer', '2020-01-01 00:00:00');
CREATE TABLE ham_database_instance_tag (hostname VARCHAR(128), port INT, tag_name TEXT, tag_value TEXT);
INSERT INTO ham_database_instance_tag VALUES ({3}, 'role', 'backup=daily');
CREATE TABLE ham_database_instance_pool (hostname VARCHAR(128), port INT, pool TEXT, register_timestamp TIMESTAMP NULL);
INSERT INTO ham_database_instance_pool VALUES ({2}, 'readers', {past}), ({3}, 'readers', {past});
CREATE TABLE ham_hostname_unresolved (hostname VARCHAR(128), unresolved_hostname TEXT);
INSERT INTO ham_hostname_unresolved VALUES ('db1', 'vip1');
CREATE TABLE ham_topology_recovery (recovery_id INT, recovery_uid VARCHAR(128), hostname VARCHAR(128), port INT, analysis TEXT,
    cluster_name TEXT, cluster_alias TEXT, processing_node_hostname TEXT, in_active_period TINYINT,
    start_active_period_timestamp TIMESTAMP NULL, end_recovery_timestamp TIMESTAMP NULL, is_successful TINYINT, successor_hostname TEXT,
    successor_port INT, downstream_hosts TEXT, lost_downstream TEXT, all_errors TEXT, is_acked TINYINT, acked_by TEXT,
    acked_comment TEXT, acked_timestamp TIMESTAMP NULL, db_type TEXT);
INSERT INTO ham_topology_recovery VALUES
    (1, 'first', {1}, 'DeadMaster', '{cluster}', 'shop', 'orc1', 0, {past}, {past}, 1, {3}, '', '', '', 1, 'dba', 'seen', {past}, 'mysql'),
    (2, 'second', {3}, 'DeadMaster', 'former:3306', 'shop', 'orc1', 1, {past}, {past}, 1, {1}, '', 'lost:3306', '', 0, '', '', NULL, 'mysql');
CREATE TABLE ham_topology_recovery_step (step_id INT, recovery_uid VARCHAR(128), audit_timestamp TIMESTAMP NULL, message TEXT);
INSERT INTO ham_topology_recovery_step VALUES (1, 'second', {past}, 'db2:3306 status: FENCE');
INSERT INTO ham_database_instance VALUES ('127.0.0.1', 0, 'gauss', '', 'opengauss');
