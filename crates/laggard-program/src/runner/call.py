"""The call that is in progress. It is the program's only source of time and randomness."""
import _random


class Unsupported(BaseException):
    """Something that no replica can do. A program's `except Exception` must not hide it."""


class Call:
    def __init__(self):
        # The functions that make a library forget the previous call.
        self.resets = []
        self.is_loading = True
        self.constants = {}

    def begin(self, fields):
        self.fields = fields
        self.peers = list(fields["peers"])
        self.sent = []
        self.replies = []
        # True until the code asks for the time or for a random number.
        self.is_reusable = True
        self.generators = {}
        self.numbered = {}
        self.ids = {}
        for reset in self.resets:
            reset()

    def end_loading(self):
        self.is_loading = False
        self.constants = self.numbered

    def now(self):
        self.is_reusable = False
        return self.fields["now"]

    def monotonic(self):
        self.is_reusable = False
        return self.fields["monotonic"]

    def generator(self):
        """Seeds the generator on its first use, because most calls need none."""
        if None not in self.generators:
            self.is_reusable = False
            self.generators[None] = _random.Random(self.fields["seed"])
        return self.generators[None]

    def number_of(self, thing):
        """Numbers objects in the order of their first use, and keeps them so that no address recurs."""
        entry = (len(self.constants) + len(self.numbered), thing)
        return (self.constants.get(id(thing)) or self.numbered.setdefault(id(thing), entry))[0]

    def id_of(self, thing):
        """Stands for id(), whose addresses would differ between runs."""
        return self.ids.setdefault(self.number_of(thing), self.generator().getrandbits(47))


CALL = Call()
