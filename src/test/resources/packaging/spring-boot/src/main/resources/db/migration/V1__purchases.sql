CREATE TABLE purchase (id BIGINT PRIMARY KEY);
CREATE TABLE purchase_seq (next_val BIGINT);
SET @first = 1;
INSERT INTO purchase_seq VALUES (@first);
