"""Lets patterns look into arrays of objects, which moto does not do.

AWS matches if one element has all the fields that the pattern asks of it, at any depth of arrays
("JSON Array Matching" in the README of aws/event-ruler).
"""
from itertools import product


def readings(event, pattern):
    """Yields the fields of the event that the pattern names, once for each choice of an element from each array."""
    return _readings(event, "", set(_paths(pattern, "")))


def _paths(pattern, path):
    for name, wanted in pattern.items():
        if name == "$or" and isinstance(wanted, list):
            for alternative in wanted:
                if isinstance(alternative, dict):
                    yield from _paths(alternative, path)
        elif isinstance(wanted, dict):
            yield from _paths(wanted, f"{path}{name}.")
        else:
            yield f"{path}{name}."


def _readings(value, path, named):
    if isinstance(value, list) and any(isinstance(element, (dict, list)) for element in value):
        for element in value:
            yield from _readings(element, path, named)
    elif isinstance(value, dict) and path not in named:
        names = [name for name in value if any(each.startswith(f"{path}{name}.") for each in named)]
        for choice in product(*(_readings(value[name], f"{path}{name}.", named) for name in names)):
            yield dict(zip(names, choice))
    else:
        yield value
