"""Run these with pytest, after installing Parley's Python package."""

from pathlib import Path

from parley import testing

SOURCE = Path(__file__).with_name("starter.py")


def test_one_byzantine_process_of_four_is_tolerated() -> None:
    assert testing.attack(SOURCE, n=4, t=1, runs=200)


def test_two_are_too_many() -> None:
    assert testing.attack(SOURCE, n=4, t=1, attack={"faulty": 2}, properties=["agreement"]).violated


def test_scenarios() -> None:
    assert testing.scenarios(SOURCE, SOURCE.with_name("equivocation.scenario"))
