databaseChangeLog:
  - changeSet:
      id: notes
      author: shop
      changes:
        - sql: CREATE TABLE note (id INT PRIMARY KEY)
