"""Mechanical mutations of C++ handlers: drop or weaken each guard, and drop each persist.

All mutants of a file go into one text, each behind `MUTANT(number)`, so that a protocol is compiled only once.
"""

import re
from dataclasses import dataclass, field
from itertools import pairwise

OPENING = "([{"
CLOSING = ")]}"
# How a comparison changes so that it is true less often, or more often.
STRICTER = {" < ": " + 1 < ", " <= ": " < ", " > ": " > 1 + ", " >= ": " > "}
LOOSER = {" < ": " <= ", " <= ": " <= 1 + ", " > ": " >= ", " >= ": " + 1 >= "}
# Ids, pairs, pointers and iterators have no arithmetic, or an unsafe one.
NOT_NUMBERS = re.compile(r"signer\(\)(?!\.value)|\.(begin|end)\(\)|\?|std::pair\(")
ONLY_ORDERED = re.compile(r"(ballot|promised|position) [<>]|std::pair\{|std::tie\(")


@dataclass(frozen=True)
class Mutant:
    file: str
    line: int
    change: str


@dataclass
class Mutator:
    mutants: list[Mutant] = field(default_factory=list)

    def switch(self, file: str, line: int, change: str) -> str:
        self.mutants.append(Mutant(file, line, " ".join(change.split())))
        return f"MUTANT({len(self.mutants)})"

    def condition(self, file: str, line: int, text: str, rejects: bool) -> str:
        """Each clause of a rejecting condition can be made false, and each of an accepting one true."""
        joint = "||" if rejects else "&&"
        clauses = []
        for clause in split_outside_brackets(text, joint):
            dropped = self.switch(file, line, f"drop {clause}")
            weaker = weakened(clause, STRICTER if rejects else LOOSER)
            body = f"static_cast<bool>({clause})"
            if weaker is not None:
                weaker = weaker.replace("\n", " ")  # later lines keep their numbers
                body = f"({self.switch(file, line, f'{clause} -> {weaker}')} ? ({weaker}) : {body})"
            clauses.append(
                f"(!{dropped} && {body})" if rejects else f"({dropped} || {body})"
            )
        return f" {joint} ".join(clauses)

    def call(self, file: str, line: int, text: str) -> str:
        return f"({self.switch(file, line, f'drop {text}')} ? void() : {text})"

    def mutate(self, file: str, text: str) -> str:
        edits: list[tuple[int, int, str]] = []
        code = re.sub(r"//[^\n]*", lambda comment: " " * len(comment.group()), text)
        for match in re.finditer(r"\bif \(|\breturn |[\w.]*context\.persist\(", code):
            begin = match.end()
            function = enclosing_function(code, begin)
            if (edits and begin < edits[-1][1]) or re.search(
                r"constexpr|validate|gauges|problem|expected_to_finish", function
            ):
                continue
            line = code.count("\n", 0, begin) + 1
            if match.group() == "return ":
                end = end_of(code, begin, ";")
                is_predicate = re.match(r"(inline )?bool ", function) and not re.match(
                    r"true|false", code[begin:]
                )
                if is_predicate and is_plain(code[begin:end]):
                    edits.append(
                        (begin, end, self.condition(file, line, code[begin:end], False))
                    )
            elif match.group() == "if (":
                end = end_of(code, begin, ")")
                rejects = re.match(
                    r"\s*(return( false| std::nullopt| nullptr| \{\})?|continue|break);",
                    code[end + 1 :],
                )
                if is_plain(code[begin:end]):
                    edits.append(
                        (
                            begin,
                            end,
                            self.condition(
                                file, line, code[begin:end], rejects is not None
                            ),
                        )
                    )
            else:
                end = end_of(code, begin, ")") + 1
                call = code[match.start() : end]
                edits.append(
                    (
                        match.start(),
                        end,
                        self.call(file, line, call),
                    )
                )
        for begin, end, replacement in reversed(edits):
            text = text[:begin] + replacement + text[end:]
        return text


def end_of(code: str, begin: int, end_mark: str) -> int:
    depth = 0
    for place in range(begin, len(code)):
        if depth == 0 and code[place] == end_mark:
            return place
        depth += (code[place] in OPENING) - (code[place] in CLOSING)
    raise ValueError(f"no {end_mark} after offset {begin}")


def outside_brackets(text: str) -> str:
    """The text with everything inside brackets blanked."""
    depth = 0
    kept = []
    for character in text:
        depth -= character in CLOSING
        kept.append(character if depth == 0 else "_")
        depth += character in OPENING
    return "".join(kept)


def split_outside_brackets(text: str, joint: str) -> list[str]:
    outer = outside_brackets(text)
    if "?" in outer or (joint == "&&" and "||" in outer):
        return [text]
    cuts = (
        [-2]
        + [found.start() for found in re.finditer(re.escape(joint), outer)]
        + [len(text)]
    )
    return [text[begin + 2 : end].strip(" ") for begin, end in pairwise(cuts)]


def is_plain(condition: str) -> bool:
    """False for a declaration, which cannot be wrapped, and for a comma expression."""
    return re.search(r";|,|[^=!<>]=[^=]", outside_brackets(condition)) is None


def weakened(clause: str, changes: dict[str, str]) -> str | None:
    outer = outside_brackets(clause)
    found = [operator for operator in changes if operator in outer]
    if len(found) != 1 or "&&" in outer or "||" in outer or NOT_NUMBERS.search(clause):
        return None
    if "+" in changes[found[0]] and ONLY_ORDERED.search(clause):
        return None
    place = outer.index(found[0])
    return clause[:place] + changes[found[0]] + clause[place + len(found[0]) :]


def enclosing_function(code: str, place: int) -> str:
    """The nearest line above that starts in the first column, as every definition at namespace scope does."""
    return str(re.findall(r"^[\w\[].*", code[:place], re.MULTILINE)[-1])
