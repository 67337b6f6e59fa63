"""Writes the functions of a compound codec as source, since a call for each part costs more than the part does."""

import functools
from typing import Any

from ._codec import SMALL_INTS, Codec
from ._store import address_of, store
from ._wire import SMALL, get, put

_COMMON = {"SMALL": SMALL, "SMALL_INTS": SMALL_INTS, "address_of": address_of, "store": store, "get": get, "put": put}
_MEMBERS = ("encode", "decode", "kept", "by_address", "decode_slot")
_compile = functools.cache(compile)  # many containers have the same text


class Source:
    """In its text, `data` is an encoding and `at` a place in it."""

    def __init__(self, **names: Any) -> None:
        self._names = _COMMON | names

    def _name(self, value: object) -> str:
        self._names[name := f"_{len(self._names)}"] = value
        return name

    def _filled(self, template: str, codec: Codec, variable: str) -> str:
        members = {name: self._name(getattr(codec, name)) for name in _MEMBERS if f"{{{name}}}" in template}
        return template.format(value=variable, **members)

    def encoded(self, codec: Codec, variable: str) -> str:
        """An expression."""
        return f"({self._filled(codec.encoding, codec, variable)})"

    def decoded(self, codec: Codec, variable: str, depth: int = 1) -> str:
        """Statements that assign the variable, and advance `at`."""
        return "\n".join(["    " * depth + line for line in self._filled(codec.decoding, codec, variable).splitlines()])

    def copied(self, codec: Codec, expression: str) -> str:
        return f"{self._name(codec.copy)}({expression})" if codec.copy else expression

    def intact(self, codec: Codec, value: str, original: str) -> str:
        return f"{self._name(codec.is_intact)}({value}, {original})" if codec.copy else f"{value} is {original}"

    def function(self, arguments: str, *lines: str) -> Any:
        exec(_compile("\n".join([f"def made({arguments}):", *lines]), "<codec>", "exec"), self._names)  # noqa: S102
        return self._names.pop("made")
