-- The part of an InnoDB Cluster's metadata that MySQL Router reads, filled from the running group.
-- MySQL Shell would create it, but neither Debian nor conda-forge has that program.
CREATE DATABASE mysql_innodb_cluster_metadata;
USE mysql_innodb_cluster_metadata;
CREATE VIEW schema_version AS SELECT 2 AS major, 2 AS minor, 0 AS patch;
CREATE TABLE clusters (cluster_id CHAR(36) PRIMARY KEY, cluster_name TEXT, group_name TEXT, router_options JSON);
INSERT INTO clusters VALUES (UUID(), 'backend', @@group_replication_group_name, NULL);
CREATE VIEW v2_clusters AS SELECT * FROM clusters;
CREATE VIEW v2_gr_clusters AS SELECT * FROM clusters;
CREATE TABLE v2_cs_members (cluster_id CHAR(36) PRIMARY KEY, clusterset_id CHAR(36), member_role TEXT);
CREATE TABLE v2_instances (instance_id SERIAL, cluster_id CHAR(36), mysql_server_uuid CHAR(36), address TEXT, endpoint TEXT,
    xendpoint TEXT, label TEXT, attributes JSON);
INSERT INTO v2_instances SELECT NULL, cluster_id, member_id, address, address, NULL, address, '{}' FROM clusters,
    (SELECT member_id, CONCAT('127.0.0.1:', member_port) AS address FROM performance_schema.replication_group_members) members;
CREATE VIEW v2_this_instance AS SELECT cluster_id, cluster_name, 'gr' AS cluster_type, instance_id
    FROM v2_instances JOIN clusters USING (cluster_id) WHERE mysql_server_uuid =
    (SELECT variable_value FROM performance_schema.global_variables WHERE variable_name = 'server_uuid');
CREATE TABLE routers (router_id SERIAL, router_name TEXT, product_name TEXT, address TEXT, version TEXT,
    last_check_in TIMESTAMP NULL, attributes JSON, cluster_id CHAR(36), options JSON);
CREATE VIEW v2_routers AS SELECT * FROM routers;
CREATE VIEW v2_router_options AS SELECT router_id, options AS router_options FROM routers;
CREATE TABLE v2_router_rest_accounts (cluster_id CHAR(36) PRIMARY KEY, user TEXT, authentication_string TEXT, privileges JSON,
    authentication_method TEXT);
