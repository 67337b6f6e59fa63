"""Distributed protocols for Parley's engines. The manual is docs/python.md."""

from .node import Monitor, Node
from .properties import (
    all_processes,
    always,
    each_pair,
    each_process,
    each_step,
    eventually,
    eventually_always,
    sometimes,
)
from .values import (
    Certificate,
    Digest,
    Durable,
    Id,
    Nat,
    Parameter,
    Signed,
    Sorted,
    digest,
    message,
)

__all__ = [
    "Certificate",
    "Digest",
    "Durable",
    "Id",
    "Monitor",
    "Nat",
    "Node",
    "Parameter",
    "Signed",
    "Sorted",
    "all_processes",
    "always",
    "digest",
    "each_pair",
    "each_process",
    "each_step",
    "eventually",
    "eventually_always",
    "message",
    "sometimes",
]
