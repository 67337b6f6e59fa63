"""PostgreSQL through psycopg2. A connection goes to the first of the hosts that accepts writes."""

import psycopg2  # type: ignore
from parley_client import run


class Postgres:
    def __init__(self, hosts: str) -> None:
        server = psycopg2.connect(host=hosts, user="postgres", target_session_attrs="read-write", connect_timeout=2)
        server.autocommit = True
        self.cursor = server.cursor()

    def add(self, element: int) -> None:
        self.cursor.execute("insert into elements values (%s)", [element])

    def elements(self) -> list[int]:
        self.cursor.execute("select element from elements")
        return [row[0] for row in self.cursor]


run(Postgres)
