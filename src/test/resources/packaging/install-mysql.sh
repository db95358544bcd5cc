#!/usr/bin/env bash
# Installs the MySQL build in /opt/mysql with the unchanged option files and unit of Debian's package, which is unpacked in
# /opt/mysql-package. Debian 12 has no MySQL. As after that package's installation, root logs in only through the socket.
set -euo pipefail
cd /opt/mysql-package

getent passwd mysql >/dev/null || adduser --quiet --system --group --no-create-home mysql
install -d -o mysql -g mysql /var/lib/mysql /var/log/mysql /run/mysqld
cp -r etc/mysql /etc
ln -sf mysql.cnf /etc/mysql/my.cnf
install -D -t /usr/share/mysql usr/share/mysql/mysql-systemd-start
cp usr/lib/systemd/system/mysql.service /lib/systemd/system
ln -sf /opt/mysql/bin/my_print_defaults /usr/bin
# Debian's build has these paths compiled in.
cat >/usr/sbin/mysqld <<'SCRIPT'
#!/bin/sh
exec /opt/mysql/bin/mysqld --basedir=/opt/mysql --datadir=/var/lib/mysql --socket=/run/mysqld/mysqld.sock "$@"
SCRIPT
chmod +x /usr/sbin/mysqld

cat >/tmp/accounts.sql <<'SQL'
INSERT INTO mysql.plugin VALUES ('auth_socket', 'auth_socket.so');
UPDATE mysql.user SET plugin = 'auth_socket' WHERE user = 'root';
SQL
mysqld --initialize-insecure --init-file=/tmp/accounts.sql || { cat /var/log/mysql/error.log; exit 1; }
systemctl daemon-reload
systemctl start mysql
